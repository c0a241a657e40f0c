#!/usr/bin/python3 -B
"""unread_log.py [CASE...]: the daemon's log is a pipe that nothing reads, as while a container runtime is down.
$SLUICE is the program."""
import os
import re
import subprocess
import sys
import urllib.request

import rig


class World:
    def __init__(self, folder: str) -> None:
        self.file, self.director, self.sluice = folder + "/site.yaml", rig.host(), rig.Daemon(folder)
        self.reader, writer = os.pipe()
        os.set_blocking(self.reader, False)
        self.write(0)
        words = self.sluice.words(f"run --manifests {self.file} --metrics-bind-address 127.0.0.1:10249")
        self.sluice.processes.append(subprocess.Popen(words, stderr=writer))
        self.sluice.await_ready()

    def write(self, generation: int) -> None:
        """Each generation replaces 250 servers, which gives 750 lines."""
        servers = ", ".join(f"10.2.{generation}.{i}" for i in range(1, 251))
        with open(self.file + ".new", "w") as f:
            f.write(f"apiVersion: sluice/v1\nservices: {{web: {{address: 203.0.113.10, ports: 80, servers: [{servers}]}}}}\n")
        os.rename(f.name, self.file)

    def dropped(self) -> int:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open("http://127.0.0.1:10249/metrics") as response:
            return int(re.findall(r"^sluice_log_lines_dropped_total (\d+)", response.read().decode(), re.M)[0])

    def read(self) -> str:
        try:
            return os.read(self.reader, 1 << 20).decode()
        except BlockingIOError:
            return ""

    def stop(self) -> None:
        self.sluice.stop()


def the_daemon_goes_on_and_counts_lost_lines(w: World) -> None:
    for generation in range(1, 15):
        w.write(generation)
        rig.until(lambda: f"10.2.{generation}.1:" in rig.run("ipvsadm -Ln"), "the daemon stands still", 20, 0.2)
    log = []

    def counts() -> list[int]:
        log.append(w.read())
        return [int(n) for n in re.findall(r"log-dropped lines=(\d+)", "".join(log))]
    rig.until(counts, "the log does not say what it has lost", 60, 0.2)
    assert counts() == [w.dropped()]


def closed_descriptors_are_not_reused(w: World) -> None:
    """The log would go to the socket or file that gets descriptor 2."""
    w.sluice.stop()
    daemon = w.sluice.start(f"--manifests {w.file}", before=["sh", "-c", 'exec "$@" <&- >&- 2>&-', "sh"])
    w.sluice.await_ready()
    assert [os.readlink(f"/proc/{daemon.pid}/fd/{fd}") for fd in range(3)] == ["/dev/null"] * 3
    daemon.terminate()
    assert daemon.wait() == 0


CASES = rig.by_name(the_daemon_goes_on_and_counts_lost_lines, closed_descriptors_are_not_reused)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), ()))
