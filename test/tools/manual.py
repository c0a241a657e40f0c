#!/usr/bin/python3 -B
"""Tests tools/site/build.py on a small tree: its pages, the mistakes that fail it, and the search in a real browser.
It also searches the real manual for the words of new operators."""
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from urllib.parse import quote

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "test/page"))
import browser  # noqa: E402

MENU = "nav:\n  - Start:\n      - README.md\n      - docs/drain.md\n"
FILES = {
    "README.md": "# Top\n\n[a](./docs/drain.md#1-stop--go) [b](docs/man/sluice.8.scd) [c](examples)\n",
    "docs/drain.md": "# Guide\n\n## 1. Stop & go\n\n1. Run:\n\n       one\n       two\n\n| a |\n| --- |\n| `ls \\| wc` |\n",
    "docs/man/sluice.8.scd": "sluice(8)\n\n# OPTIONS\n\n*--drain-limit* script://x, *docs/drain.md*\n\n```\na:\n  b: 1\n```\n",
    "examples/lab": "# --drain-limit <x>\n",
}

# The page that each search has to find first.
SEARCHES = {
    "minimal config": "docs/for-directors", "x-forwarded-for": "docs/manifests", "hostname dns": "docs/manifests",
    "one-arm": "docs/manifests", "snat": "docs/manifests", "websocket": "docs/drain", "rocky linux": "docs/operations",
    "expected status": "docs/health-checks", "haproxy": "docs/lacks", "quic": "docs/applications", "galera": "docs/health-checks",
    "ldap": "docs/health-checks", "syslog": "docs/manifests", "making a release": "docs/dev/releasing",
    "failback": "docs/lacks", "maxconn": "docs/lacks", "access log": "docs/lacks", "canary": "docs/weights",
    "validate CI": "docs/manifests", "typo reload": "docs/manifests", "config drift directors": "docs/new-pair",
    "sudo roll": "docs/restarts", "roll interrupted": "docs/restarts", "top clients": "docs/metrics",
    "split brain": "docs/troubleshooting", "slow start xyzzy": "docs/weights", "manual failover": "docs/new-pair",
    "REST API": "docs/metrics",
}


def results(page, site, query):
    page.open(f"{site.as_uri()}/search.html?q={quote(query)}")
    page.wait("document.getElementById('count').innerText")
    return page.run("[...document.querySelectorAll('article a')].map(a => a.getAttribute('href'))")


class Manual(unittest.TestCase):
    def build(self, changes={}):
        tree = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "tools", tree / "tools")
        config = re.sub(r"(?ms)^nav:.*", MENU, (ROOT / "tools/site/mkdocs.yml").read_text())
        shutil.copy(ROOT / "meson.build", tree)
        for name, text in {**FILES, "tools/site/mkdocs.yml": config, **changes}.items():
            (tree / name).parent.mkdir(parents=True, exist_ok=True)
            (tree / name).write_text(text)
        self.site = tree / "out/site"
        done = subprocess.run([tree / "tools/site/build.py"], capture_output=True, text=True)
        self.assertEqual(done.returncode, 1 if changes else 0, done.stderr)
        return done.stderr

    def test_commands_and_files_stay_as_written(self):
        self.build()
        for page, text in (("docs/drain", "<pre><code>one\ntwo\n"), ("docs/drain", "ls | wc"), ("examples/lab", "&lt;x&gt;"),
                           ("docs/man/sluice.8", "a:\n  b: 1"), ("docs/man/sluice.8", '<b><a href="../drain.html">'),
                           ("index", ">Guide</a>")):
            self.assertIn(text, (self.site / f"{page}.html").read_text())

    def test_mistakes_fail(self):
        said = self.build({"README.md": "# Top\n\n[a](gone.md) [b](./docs/drain.md#gone) ![c](https://example.org/c.png)\n",
                           "docs/man/sluice.8.scd": "sluice(8)\n\n# SEE ALSO\n\n*sluice-gone*(8)\n", "docs/next.md": "# New\n"})
        for finding in ("gone.md: no such file", "#gone: no such heading", "c.png: needs the network",
                        "sluice-gone.8.scd: no such file", "next.md: add it"):
            self.assertIn(finding, said)

    @unittest.skipUnless(browser.find(), "no browser: tools/install-deps viewers")
    def test_search_without_a_server(self):
        self.build()
        page = browser.Browser()
        self.addCleanup(page.close)
        options = ["docs/man/sluice.8.html#options"]
        for query, found in (("--drain-limit", options), ("SCRIPT://x limit", options), ("limit absent", options),
                             ("How do I stop?", ["docs/drain.html#1-stop--go"]), ("drainlimits", options), ("imit", []),
                             ("((", []), ("guide", ["docs/drain.html#guide", "docs/drain.html#1-stop--go"])):
            self.assertEqual(results(page, self.site, query), found)
        self.assertEqual(page.problems, [])

    @unittest.skipUnless(browser.find(), "no browser: tools/install-deps viewers")
    def test_operators_find_a_guide_first(self):
        subprocess.run([ROOT / "tools/site/build.py"], check=True, stdout=subprocess.DEVNULL)
        page = browser.Browser()
        self.addCleanup(page.close)
        for query, wanted in SEARCHES.items():
            with self.subTest(query):
                found = [url.partition(".html")[0] for url in results(page, ROOT / "out/site", query)]
                self.assertEqual(found[:1], [wanted], found)


unittest.main(warnings="ignore")
