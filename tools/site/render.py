"""Turns one file or folder of the tree into HTML. Its links still lead to files of the tree. Paths are relative to the top."""
import html
import os
import re
import subprocess
from pathlib import Path


def piped(text: str, *command: str) -> str:
    return subprocess.run(command, input=text, stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout


def markdown(path: Path) -> str:
    """With GitHub's parser. That of MkDocs garbles commands in numbered lists, and a | in a table."""
    return piped(path.read_text("utf-8"), "cmark-gfm", "--extension", "table")


def man_page(path: Path) -> str:
    def heading(match: re.Match[str]) -> str:
        level = int(match[1]) + 1
        return f"<h{level}>{match[2]}</h{level}>"

    name, section = path.stem.rsplit(".", 1)
    text = piped(piped(path.read_text("utf-8"), "scdoc"), "mandoc", "-K", "utf-8", "-T", "html", "-O", "fragment")
    text = text[text.index("<section"):text.rindex("</section>")]
    text = re.sub(r'</?section[^>]*>|<p class="Pp"></p>', "", text)
    text = re.sub(r"(?s)<h([12]) [^>]*><a [^>]*>(.*?)</a></h\1>", heading, text)
    text = re.sub(r"(?s)<pre>.*?</pre>", lambda code: code[0].replace("<br/>\n", ""), text)  # before each indented line
    text = text.replace('"Bd-indent">&#x2022;', '"Bd-indent bullet">')
    text = re.sub(r'"Bd-indent">\d+\.(?!\d)', r"\g<0> ", text)
    text = re.sub(r"<b>(sluice[\w.-]*)</b>\((\d)\)", r'<a href="\1.\2.scd">\g<0></a>', text)
    text = re.sub(r"(?<![\w/])(docs/[\w/-]+|SECURITY)\.md(#[\w-]+)?", r'<a href="../../\g<0>">\g<0></a>', text)
    return f"<h1>{name}({section})</h1>\n{text}"


def folder(path: Path) -> str:
    rows = "".join(f'<li><a href="{path.name}/{name}">{name}</a></li>' for name in sorted(os.listdir(path)) if name[0] != ".")
    return f"<h1>{path}</h1>\n<ul>{rows}</ul>"


def source(path: Path) -> str:
    return (f'<h1>{path}</h1>\n<p><a download href="{path.name}">Download</a></p>\n'
            f'<pre>{html.escape(path.read_text("utf-8"))}</pre>')


def as_html(path: Path) -> str:
    return folder(path) if path.is_dir() else {".md": markdown, ".scd": man_page}.get(path.suffix, source)(path)
