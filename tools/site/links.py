"""Checks the links of the finished site. MkDocs does not look into HTML."""
from collections.abc import Iterator
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit


class Page(HTMLParser):
    def __init__(self, path: Path) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.links: list[tuple[str, str]] = []  # tag and URL
        self.feed(path.read_text("utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.anchors.update(value for name, value in attrs if value and name == "id")
        self.links += [(tag, value) for name, value in attrs if value and name in ("href", "src", "action")]


def broken(site: Path) -> Iterator[str]:
    site = site.resolve()
    files = {path for path in site.rglob("*") if path.is_file()}
    pages = {path: Page(path) for path in sorted(files) if path.suffix == ".html"}
    for path, page in pages.items():
        for tag, link in page.links:
            url, where = urlsplit(link), f"{path.relative_to(site)}: {link}"
            target = (path.parent / unquote(url.path)).resolve() if url.path else path
            if url.scheme or url.netloc:
                if tag != "a":
                    yield f"{where}: needs the network"
            elif target not in files:
                yield f"{where}: no such file"
            elif url.fragment and target in pages and unquote(url.fragment) not in pages[target].anchors:
                yield f"{where}: no such heading"
