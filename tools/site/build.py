#!/usr/bin/python3 -B
"""site/build.py: builds the manual as a site in out/site, which needs neither a network nor a web server.
Fails on a broken link, and on a page of docs/ that is not in the menu of mkdocs.yml. Its packages: tools/install-deps docs."""
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import links
import pages

HERE = Path(__file__).resolve().parent
SITE = HERE.parents[1] / "out/site"
FOR_DEVELOPERS = "docs/dev/", "test/", "tools/", "bench/"


def run_mkdocs(work: Path) -> None:
    shutil.copytree(HERE / "theme", work / "theme")
    version = subprocess.check_output(["tools/version"], text=True).strip()
    (work / "mkdocs.yml").write_text((HERE / "mkdocs.yml").read_text("utf-8") + f"extra: {{version: '{version}'}}\n", "utf-8")
    # Not --quiet, which hides the warnings from --strict too.
    done = subprocess.run(["mkdocs", "build", "--strict", "--site-dir", SITE], cwd=work, capture_output=True, text=True)
    if done.returncode:
        sys.exit(done.stderr + done.stdout)


def menu_pages(config: str) -> set[Path]:
    return {Path(name) for name in re.findall(r"(?m)^ +-.* (\S+\.md)$", config)}


def kind_of(url: str, guides: set[str]) -> str:
    """A key of FACTORS in theme/search.js."""
    return "guide" if url in guides else "development" if url.startswith(FOR_DEVELOPERS) else "reference"


def write_search_index(urls: set[str], guides: set[str]) -> None:
    """The sections of these pages, as a script: a browser lets a local page load no JSON."""
    index = SITE / "search/search_index.json"
    entries = json.loads(index.read_text("utf-8"))["docs"]
    titles = {entry["location"]: entry["title"] for entry in entries}
    sections = []
    for entry in entries:
        url, _, anchor = entry["location"].partition("#")
        if anchor and url in urls:
            text = re.sub(r" (?=[.,;:)]+( |$))", "", " ".join(entry["text"].split()))  # MkDocs puts a blank for each tag
            sections.append({**entry, "page": titles[url], "text": text, "kind": kind_of(url, guides)})
    index.with_name("sections.js").write_text(f"const SECTIONS = {json.dumps(sections)};\n", "utf-8")
    index.unlink()


def main() -> None:
    os.chdir(HERE.parents[1])
    config = (HERE / "mkdocs.yml").read_text("utf-8")
    menu, guides = menu_pages(config), menu_pages(config.partition("- Reference:")[0])
    with tempfile.TemporaryDirectory() as work:
        paths = pages.write_all({*filter(Path.exists, menu), *Path("docs/man").glob("*.scd")}, Path(work, "pages"))
        run_mkdocs(Path(work))
    write_search_index({str(pages.url_of(path)) for path in paths if path.suffix in pages.PROSE},
                       {str(pages.url_of(path)) for path in guides})
    findings = [f"{page}: add it to tools/site/mkdocs.yml" for page in sorted(set(Path("docs").rglob("*.md")) - menu)]
    findings += links.broken(SITE)
    if findings:
        sys.exit("\n".join(findings))
    print(f"The manual is at {SITE.as_uri()}/index.html")


if __name__ == "__main__":
    main()
