#!/usr/bin/python3 -B
"""What tools/release-check and test/vm/all repeat, in a small repository whose targets and programs only note their names."""
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "test/vm"))
import rig

NOTE = """#!/bin/sh
cd "$(dirname "$0")"
echo "$1" >>out/ran
[ ! -e "out/$1" ] || . "out/$1"
echo "3 passed, 0 failed"
"""


def write(name, text):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text)
    os.chmod(name, 0o755)


def commit(name, text):
    write(name, text)
    rig.run("git add .")
    rig.run("git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit -m change")


def expect(code, line="tools/release-check", says=""):
    """Returns what has run."""
    write("out/ran", "")
    done = subprocess.run(line.split(), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == code and says in done.stdout, f"{done.stdout}exit code {done.returncode}"
    return Path("out/ran").read_text().split()


def only_a_failed_step_is_repeated():
    write("out/test-long", "echo the cause; exit 1")
    assert len(expect(1, says="9 of 10 steps")) == 10
    os.remove("out/test-long")
    assert expect(0, says="10 of 10 steps") == ["test-long"]
    assert expect(0, says="3 passed, 0 failed") == []
    assert "the cause" in next(Path().glob("out/release-check/*/test-long/1/output")).read_text()


def ctrl_c_ends_the_step_and_loses_no_other():
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # a background job inherits it as ignored
    write("out/test-cluster", "trap 'rm out/busy; exit 1' TERM; touch out/busy; while :; do sleep 1; done")
    with subprocess.Popen("tools/release-check", stdout=subprocess.DEVNULL) as check:
        try:
            rig.until(lambda: os.path.exists("out/busy"), "the step does not begin")
            expect(2, says="another one")
        finally:
            check.send_signal(signal.SIGINT)
    assert check.returncode == 130 and not os.path.exists("out/busy")
    os.remove("out/test-cluster")
    assert expect(0) == ["test-cluster", "test-first-run"]


def a_change_of_the_product_repeats_all():
    expect(0)
    commit("notes.txt", "new")
    assert expect(0) == ["lint", "test", "test-upgrade", "test-switch", "test-long", "test-kernels"]
    commit("tools/build-deb", "new")
    assert "test-packages" in expect(0)
    commit("src/main.c", "new")
    assert len(expect(0)) == 10


def a_changing_tree_proves_nothing():
    write("out/lint", "touch new")
    assert expect(2, says="has changed") == ["lint"]
    assert expect(2, says="commit your changes") == []
    os.remove("new")
    os.remove("out/lint")
    assert len(expect(0)) == 10


def only_a_failed_program_is_repeated():
    def run(code, says=""):
        shutil.rmtree("out/queue", ignore_errors=True)
        os.mkdir("out/queue")
        return expect(code, "test/vm/all . list out/queue forwards out/passed", says)

    os.environ["PATH"] = os.path.abspath("bin") + ":" + os.environ["PATH"]
    write("bin/dmesg", "#!/bin/sh\ngrep -x Oops out/ran")
    write("test/vm/list", "".join(f"list 60 ./note {name}\n" for name in ("good", "bad", "Oops")))
    write("out/bad", "exit 1")
    os.mkdir("out/passed")
    assert run(1) == ["good", "bad", "Oops"]
    os.remove("out/bad")
    assert run(0, "9 passed, 0 failed") == ["bad", "Oops"]


def passes(name):
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for key in [key for key in os.environ if key.startswith("GIT_")]:  # as in a hook of the real repository
            del os.environ[key]
        rig.run("git init")
        for tool in "tools/release-check", "tools/add-up", "tools/kernel-warnings", "test/vm/all":
            write(tool, (ROOT / tool).read_text())
        write("note", NOTE)
        write(".gitignore", "out")
        commit("Makefile", ".PHONY: $(MAKECMDGOALS)\n$(MAKECMDGOALS): ; @./note $@\n")
        return rig.judge(name, CASES[name], str)


CASES = rig.by_name(only_a_failed_step_is_repeated, ctrl_c_ends_the_step_and_loses_no_other, a_change_of_the_product_repeats_all,
                    a_changing_tree_proves_nothing, only_a_failed_program_is_repeated)
sys.exit(rig.main(__doc__, CASES, passes))
