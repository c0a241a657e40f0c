#!/usr/bin/python3 -B
"""tutorial.py [--rewrite] [PAGE]: runs the commands of docs/tutorial.md, and compares their output with the page.

Commands are the lines of ```console blocks that start with "$ ".
They all run in one bash, on a machine of their own: a new network namespace, an empty /run, and a folder with only examples/.
Indented commands do not run. Those install sluice, which `make test-first-run` tests. $SLUICE is the program.

The output must be the same, except for what VARIES matches, and the width of columns. On the page, a line "…" stands for
any number of lines. In the end, nothing may be left on the machine.

--rewrite puts the real output into the page wherever it differs. Read the diff, and put "…" back where you want it.
"""
import contextlib
import glob
import os
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from difflib import unified_diff
from typing import Iterator

import rig

ROOT = os.path.realpath(os.path.dirname(os.path.realpath(__file__)) + "/../../..")
CLONE_NEWNS = 0x20000
LIMIT_S = 180
GAP = "…"
END = "\x1e"  # follows the output of each command
BLOCK = re.compile(r"^```console\n(.*?)^```$", re.M | re.S)
STEP = re.compile(r"^\$ (.*)\n((?:(?!\$ ).*\n)*)", re.M)
VARIES = {
    r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ": "TIME",
    r"\b(\d+(ms|s|m))+\b": "DURATION",
    r"(?<=failing) DURATION": "",  # shown only after a second
    r"(?<=10\.2\.0\.2:)\d+": "PORT",  # of the lab's client
    r"(?<=kernel: )\d\S+": "VERSION",
    r"(?<=kernel settings: )\d+": "NUMBER",  # the defaults depend on the kernel and the namespace
    r"  +": "  ",
}


@dataclass
class Step:
    command: str
    shown: str  # its output on the page
    span: tuple[int, int]  # of that output


def steps_of(page: str) -> list[Step]:
    return [Step(step[1], step[2], step.span(2))
            for block in BLOCK.finditer(page) for step in STEP.finditer(page, *block.span(1))]


def steady(output: str) -> list[str]:
    for pattern, name in VARIES.items():
        output = re.sub(pattern, name, output)
    return output.splitlines(keepends=True)


def agrees(shown: str, real: str) -> bool:
    pattern = "".join(r"(?:.*\n)*" if line.strip() == GAP else re.escape(line) for line in steady(shown))
    return bool(re.fullmatch(pattern, "".join(steady(real))))


def enter_empty_machine(folder: str) -> None:
    rig.host()
    rig.checked(rig.LIBC.unshare(CLONE_NEWNS), "unshare")
    rig.run("mount --make-rprivate /")
    for kind, path in ("tmpfs", "/run"), ("sysfs", "/sys"):
        rig.checked(rig.LIBC.mount(kind.encode(), path.encode(), kind.encode(), 0, None), "mount " + path)
    os.mkdir(folder + "/bin")
    os.symlink(os.path.realpath(os.environ["SLUICE"]), folder + "/bin/sluice")
    os.environ.update(PATH=f"{folder}/bin:{os.environ['PATH']}", no_proxy="*", LC_ALL="C")
    os.mkdir(folder + "/work")
    os.chdir(folder + "/work")
    os.symlink(ROOT + "/examples", "examples")


def outputs_of(steps: list[Step]) -> list[str]:
    """One for each command that ended, and then the rest of the output."""
    script = "".join(f"{step.command}\nprintf '{END}'\n" for step in steps)
    with tempfile.TemporaryFile("w+", encoding="utf-8") as said:
        subprocess.run(["timeout", str(LIMIT_S), "bash", "-c", script], stdin=subprocess.DEVNULL, stdout=said, stderr=said)
        said.seek(0)
        return re.sub(r" +$", "", said.read(), flags=re.M).split(END)


def differences(steps: list[Step], outputs: list[str]) -> Iterator[str]:
    for step, real in zip(steps, outputs):
        if not agrees(step.shown, real):
            yield "$ " + step.command
            yield from unified_diff(step.shown.splitlines(), real.splitlines(), "the page", "this run", lineterm="")


def rewritten(page: str, steps: list[Step], outputs: list[str]) -> str:
    for step, real in reversed(list(zip(steps, outputs))):
        if not agrees(step.shown, real):
            page = page[:step.span[0]] + real + page[step.span[1]:]
    return page


def leftovers() -> list[str]:
    def devices() -> list[str]:
        return [name for name in os.listdir("/sys/class/net") if name.startswith(("lab-", "kube-"))]

    with contextlib.suppress(AssertionError):
        rig.until(lambda: not devices(), "", limit_s=10, pause_s=0.2)  # the kernel deletes a namespace in the background
    files = glob.glob("*") + glob.glob("/run/netns/*") + glob.glob("/run/sluice") + glob.glob("/var/lib/sluice*")
    return devices() + [name for name in files if name != "examples"] + rig.run("nft list tables").splitlines()


def main() -> int:
    paths = [word for word in sys.argv[1:] if word != "--rewrite"]
    if len(paths) > 1 or any(path.startswith("-") for path in paths):
        print(__doc__, file=sys.stderr)
        return 2
    path = os.path.abspath(paths[0]) if paths else ROOT + "/docs/tutorial.md"
    with open(path, encoding="utf-8") as f:
        page = f.read()
    steps = steps_of(page)
    assert steps, path + " has no commands"

    def follow() -> Iterator[str]:
        *outputs, rest = outputs_of(steps)
        if len(outputs) < len(steps):
            yield from differences(steps, outputs)
            yield f"the shell ended, or was stopped after {LIMIT_S} s, at: $ {steps[len(outputs)].command}\n{rest}"
        elif "--rewrite" in sys.argv:
            with open(path, "w", encoding="utf-8") as f:
                f.write(rewritten(page, steps, outputs))
        else:
            yield from differences(steps, outputs)

    with tempfile.TemporaryDirectory() as folder:
        enter_empty_machine(folder)
        verdicts = [rig.report("the-page-shows-the-real-output", follow()), rig.report("nothing-is-left", leftovers())]
        if not all(verdicts):
            rig.run("examples/lab remove")  # its servers would outlive the test
        return rig.summary(verdicts)


sys.exit(main())
