#!/usr/bin/python3 -B
"""The shortest kernel test, to copy from: a client reaches a pod through a Service. $SLUICE is the program."""
import contextlib
import sys
import tempfile

import rig

client, pod, node = rig.host(), rig.host(), rig.host(forwards=True)
rig.link(node, "client", client, "198.51.100.")
rig.link(node, "pod", pod, "10.244.0.")
rig.serve(pod, 8080, "pod")
with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as cleanup:
    rig.write_manifest(folder + "/web.json", rig.service("web", "10.96.0.10", ["10.244.0.2"]))
    cleanup.callback(rig.Daemon(folder, f"--manifests {folder}/web.json").stop)
    sys.exit(rig.summary([rig.ask(rig.connect(client, ("10.96.0.10", 80))) == "pod"]))
