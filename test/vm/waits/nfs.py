#!/usr/bin/python3 -B
"""The Services' files are on a real NFSv4 server that grants no delegations. $SLUICE is the program."""
import contextlib
import json
import os
import sys
import time

import rig
from lan import NAMES, World, site, weights
from roll_ssh import CLONE_NEWNS, mount

SERVER = "10.1.0.254"
LEASES = "/proc/sys/fs/leases-enable"  # the server's delegations are leases


@contextlib.contextmanager
def shared_folder(world):
    """Yields the folder as the server sees it, and as the director does."""
    exported, mounted = world.folder + "/exported", world.folder + "/mounted"
    rig.checked(rig.LIBC.unshare(CLONE_NEWNS), "unshare")
    rig.run("mount --make-rprivate /")
    rig.run("modprobe -a nfsd nfsv4")
    mount("tmpfs", "/var/lib", "")
    for folder in exported, mounted, "/var/lib/nfs/v4recovery":
        os.makedirs(folder)
    mount("tmpfs", exported, "")
    world.write("/var/lib/nfs/etab", "")
    with contextlib.ExitStack() as undo:
        undo.callback(rig.run, "umount --lazy " + exported)
        undo.callback(rig.run, "tee " + LEASES, world.read(LEASES))
        rig.run("tee " + LEASES, "0")
        with world.router.entered():
            mount("nfsd", "/proc/fs/nfsd", "")
            rig.run(f"exportfs -i -o rw,no_root_squash,fsid=0,no_subtree_check 10.1.0.0/24:{exported}")
            world.launch("rpc.mountd -F -N 2 -N 3".split())
            rig.run("rpc.nfsd -N 3 --grace-time 10 --lease-time 10 2")
        undo.callback(world.router.run, "rpc.nfsd 0")
        time.sleep(15)
        rig.run(f"mount --internal-only -t nfs4 -o addr={SERVER},vers=4.1,noac {SERVER}:/ {mounted}")
        undo.callback(rig.run, "umount --internal-only " + mounted)
        undo.callback(world.sluice.stop)
        yield exported, mounted


def files_without_a_delegation_are_read(world):
    with shared_folder(world) as (exported, mounted):
        rig.write_manifest(exported + "/web.json", site({}, servers=NAMES[:1]))
        os.chown(exported + "/web.json", 4242, 4242)
        world.sluice.start("--manifests " + mounted)
        rig.until(lambda: len(weights()) == 1, "another user's file is not read", 20, 1)
        rig.write_manifest(exported + "/web.json", site({}))
        world.expect("reload", 0)
        rig.until(lambda: len(weights()) == 3, "root's file is not read", 20, 1)


def a_slow_local_writer_is_waited_for(world):
    def documents(objects):
        return "".join(f"---\n{json.dumps(one)}\n" for one in objects)

    with shared_folder(world) as (exported, mounted):
        world.write(mounted + "/web.yaml", documents(site({})))
        world.sluice.start("--manifests " + mounted)
        world.sluice.await_ready()
        with open(mounted + "/web.yaml", "w", buffering=1) as f:
            f.write(documents(site({})[:2]))
            time.sleep(40)
            assert sum(weights().values()) == 3, "half a file is in use"
            f.write(documents(site({})[2:3]))
        rig.until(lambda: sum(weights().values()) == 2, "the closed file is not read", 5, 1)


def a_new_time_hides_no_edit(world):
    with shared_folder(world) as (exported, mounted):
        rig.write_manifest(exported + "/web.v1", site({}))
        os.symlink("web.v1", mounted + "/web.json")
        world.sluice.start("--manifests " + mounted)
        world.sluice.await_ready()
        rig.run(f"touch -h -m {mounted}/web.json")  # as tar does
        rig.write_manifest(mounted + "/web.v1", site({}, servers=NAMES[:2]))
        rig.until(lambda: sum(weights().values()) == 2, "the link's time hides the edit", 4, 1)
        rig.run(f"touch -c -m {mounted}/web.v1")
        rig.write_manifest(exported + "/web.v1", site({}))
        world.expect("reload", 0)
        rig.until(lambda: sum(weights().values()) == 3, "the file's time hides the edit", 10, 1)


CASES = rig.by_name(files_without_a_delegation_are_read, a_slow_local_writer_is_waited_for, a_new_time_hides_no_edit)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
