#!/usr/bin/python3 -B
"""Runs the transcripts of docs/drain.md, and compares their output with the page. $SLUICE is the program.

The page supposes a running director with clients. So this adds the tutorial's lab to a copy of the page, and gives that to
tutorial.py. waits/recipes.py runs the page's scripts."""
import re
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
# One connection to each server, for this many seconds.
HOLD = "hold() { for i in 1 2 3; do sleep $1 | ip netns exec client busybox nc 10.96.0.10 80 &>/dev/null & done; sleep 1; }"
TOP_CLIENTS = re.search(r"(?s)### Top clients.*?```sh\n(.*?)\n```", (HERE / "../../../docs/metrics.md").read_text("utf-8"))[1]
# The commands that come before the transcript with this first line. A second line of a command is its output.
BEFORE = {
    "$ sluice drain web1 --wait": [
        "examples/lab create", HOLD,
        "sluice example --short 10.96.0.10:80 10.1.0.5:80 10.1.0.6:80 10.1.0.7:80 >web.yaml",
        "sluice run --manifests web.yaml --masquerade-all 2>/dev/null &", "sluice probe ready --timeout 1m", "hold 4"],
    "$ sluice undrain web1 --wait": ["examples/lab restart web1"],
    "$ sluice drains web1": ["sluice drain web1 --wait >/dev/null"],
    "$ sluice drains web1 --holders": ["sluice undrain web1 --wait >/dev/null", "hold 45", "sluice drain web1 >/dev/null",
                                       TOP_CLIENTS + " | tr -s ' ' | cut -d ' ' -f 3\n10.2.0.2"],
}
# The page also says that the last server needs --force.
AFTER = ["sluice drain web2 >/dev/null; sluice drain web3 2>/dev/null; echo $?\n1",
         "sluice drain web3 --force &>/dev/null; echo $?\n0",
         "kill %sluice; wait %sluice; sluice cleanup >/dev/null; rm web.yaml",
         # A connection that was cut keeps its namespace, and so its device, alive.
         "for host in client web1 web2 web3; do ip link delete lab-$host; done; examples/lab remove"]


def transcript(commands: list[str]) -> str:
    return "```console\n" + "".join(f"$ {command}\n" for command in commands) + "```\n"


def main() -> int:
    page = (HERE / "../../../docs/drain.md").read_text("utf-8")
    for line, commands in BEFORE.items():
        start = f"```console\n{line}\n"
        assert page.count(start) == 1, "the page needs one transcript that begins with: " + line
        page = page.replace(start, transcript(commands) + start)
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", suffix=".md") as copy:
        copy.write(page + transcript(AFTER))
        copy.flush()
        return subprocess.run([HERE / "tutorial.py", copy.name]).returncode


sys.exit(main())
