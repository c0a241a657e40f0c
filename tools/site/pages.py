"""Fills the docs_dir of MkDocs with the manual, and with each file of the tree that it links to."""
import html
import os
import re
import shutil
from collections import Counter
from pathlib import Path

import render

PROSE = (".md", ".scd")
PICTURES = (".png", ".svg")
LINK = re.compile(r'(<a href="|<img src=")(?![a-z]+:)([^"#]+)')


def page_of(path: Path) -> Path:
    return path.with_suffix(".md") if path.suffix in PROSE else Path(f"{path}.md")


def url_of(path: Path) -> Path:
    if path.suffix in PICTURES:
        return path
    return path.with_name("index.html") if path.name == "README.md" else page_of(path).with_suffix(".html")


def for_mkdocs(text: str) -> str:
    """MkDocs passes HTML through, but indexes only headings in Markdown. These get GitHub's anchors."""
    seen: Counter[str] = Counter()

    def heading(match: re.Match[str]) -> str:
        title = " ".join(re.sub(r"<[^>]*>", "", match[2]).split())
        anchor = re.sub(r"[^\w -]", "", html.unescape(title).lower()).replace(" ", "-")
        repeat = f"-{seen[anchor]}" if seen[anchor] else ""
        seen[anchor] += 1
        if match[1] == "1":  # MkDocs 1.4 would show an anchor as part of the page's title
            return f"# {title}\n\n"
        return f"\n\n{'#' * int(match[1])} {title} {{#{anchor}{repeat}}}\n\n"

    return re.sub(r"(?s)<h(\d)>(.*?)</h\1>", heading, text).replace("\t", "&#9;")  # or tabs become four blanks


def write_page(path: Path, dest: Path) -> set[Path]:
    """Returns what the page links to. A broken link stays as it is, for links.py to report."""
    targets: set[Path] = set()

    def link(match: re.Match[str]) -> str:
        target = Path(os.path.relpath(path.parent / match[2]))
        if ".." in target.parts or not target.exists():
            return match[0]
        targets.add(target)
        return match[1] + os.path.relpath(url_of(target), path.parent)

    (dest / page_of(path)).write_text(for_mkdocs(LINK.sub(link, render.as_html(path))), "utf-8")
    return targets


def write_all(first: set[Path], dest: Path) -> set[Path]:
    """Returns the paths that are now in the site."""
    todo = set(first)
    done: set[Path] = set()
    while todo:
        path = todo.pop()
        done.add(path)
        (dest / path).parent.mkdir(parents=True, exist_ok=True)
        if path.is_file() and path.suffix not in PROSE:
            shutil.copyfile(path, dest / path)
        if path.suffix not in PICTURES:
            todo |= write_page(path, dest) - done
    return done
