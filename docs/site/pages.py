"""Converts the repository's Markdown, which is written for GitHub, into the input of Zensical in target/site.

The site contains the pages that docs/README.md lists, and every file or folder of the repository to which they link.
With --watch, converts the pages again whenever one changes.
"""

import json
import os
import re
import subprocess
import sys
import textwrap
import time
from pathlib import Path

from markdown_it import MarkdownIt

SITE = Path(__file__).resolve().parent
ROOT = SITE.parent.parent
TARGET = ROOT / "target" / "site"
DOCS = ROOT / "docs"
CONTENTS = DOCS / "README.md"
PAGES = TARGET / "pages"

LANGUAGES = {"python": "Python", "ts": "Node.js", "js": "Node.js", "go": "Go", "java": "Java"}
# docs/site/build generates these references.
CLIENT_APIS = {"Python API": "python/vez", "Node.js API": "node/modules/index", "Java API": "java/index"}
COMMANDS = PAGES / "reference" / "commands.md"
IMAGES = {".png", ".svg"}
LINK = re.compile(r"(?<=\]\()(?![a-z]+:|#)([^)#\s]+)")
COMMONMARK = MarkdownIt("commonmark").enable("table")


class BrokenSite(Exception):
    pass


def address(source: Path) -> Path:
    """Returns where a file or folder of the repository is on the site."""
    if source == CONTENTS:
        return PAGES / "contents.md"
    if source.parent == ROOT / ".github":  # Zensical skips hidden folders.
        source = ROOT / source.name
    path = PAGES / source.relative_to(DOCS if source.is_relative_to(DOCS) else ROOT)
    if source.is_dir():
        return path / "index.md"
    if source.name == "README.md":
        return path.with_name("index.md")
    return path if source.suffix in {".md", *IMAGES} else path.with_name(f"{path.name.lstrip('.')}.md")


def navigation() -> tuple[list, list[Path]]:
    """Reads docs/README.md: a heading is a tab, and a list item that begins in bold is a section."""
    tabs, listed = [{"Home": "index.md"}], [ROOT / "README.md", CONTENTS]
    for part in CONTENTS.read_text().split("\n## ")[1:]:
        title, *items = part.split("\n* ")
        tab = []
        for item in items:
            entries = []
            for text, target in re.findall(r"\[([^]]+)]\(([^)#]+)\)", item):
                listed.append(resolve(CONTENTS, target))
                text = " ".join(text.split())
                entries.append({text[0].upper() + text[1:]: str(address(listed[-1]).relative_to(PAGES))})
                if listed[-1] == DOCS / "reference" / "cli.md":
                    entries.append({"All options of the commands": str(COMMANDS.relative_to(PAGES))})
            section = re.match(r"\*\*(.+?):?\*\*", item)
            tab += [{section[1]: entries}] if section else entries
        if title.startswith("Clients"):
            tab.append({"Reference": [{name: f"api/{page}.html"} for name, page in CLIENT_APIS.items()]})
        tabs.append({title.splitlines()[0]: tab})
    unlisted = [page for page in sorted(DOCS.rglob("*.md")) if page not in listed and page.parent not in listed]
    if unlisted:
        raise BrokenSite(f"Add these pages to docs/README.md: {', '.join(str(p.relative_to(DOCS)) for p in unlisted)}")
    return tabs, listed


def resolve(page: Path, target: str) -> Path:
    path = (page.parent / target).resolve()
    if not path.exists():
        raise BrokenSite(f"{page.relative_to(ROOT)} links to {target}, which does not exist")
    return path / "README.md" if (path / "README.md").exists() else path


def with_strict_lists(text: str) -> str:
    """Python-Markdown needs four spaces for each level of a list, and a blank line between the blocks."""
    lines = text.split("\n")
    margins = [(0, 0)] * len(lines)  # The indentation of each line's list item, in the source and in the result.
    starts = set()
    for token in COMMONMARK.parse(text):
        if token.type == "list_item_open":
            first, end = token.map
            width = re.match(r" *\S+ *", lines[first]).end()
            margins[first + 1 : end] = [(width, margins[first][1] + 4)] * (end - first - 1)
        elif token.type in {"bullet_list_open", "ordered_list_open", "fence", "table_open"}:
            starts.update(token.map if token.level or token.type != "fence" else [])
    result = []
    for number, (line, (old, new)) in enumerate(zip(lines, margins)):
        if number in starts and result and result[-1] and line:
            result.append("")
        result.append(line and " " * new + line.removeprefix(" " * old))
    return "\n".join(result)


def with_tabs(text: str) -> str:
    """Turns consecutive code blocks in different languages into tabs."""
    lines = text.split("\n")
    groups = [[]]
    for token in COMMONMARK.parse(text):
        language = LANGUAGES.get(token.info.split(" ")[0]) if token.type == "fence" and not token.level else None
        if not language or language in dict(groups[-1]):
            groups.append([])
        if language:
            groups[-1].append((language, token.map))
    for group in reversed([group for group in groups if len(group) > 1]):
        for index, (language, (first, end)) in reversed(list(enumerate(group))):
            marker = "===" if index else "===!"  # The second starts a new group.
            lines[first:end] = [f'{marker} "{language}"', "", textwrap.indent("\n".join(lines[first:end]), "    "), ""]
    return "\n".join(lines)


def markdown(source: Path) -> str:
    """Returns a page as it is, a folder as the list of its files, and another file as a code block."""
    name = source.relative_to(ROOT)
    if source.is_dir():
        files = subprocess.check_output(["git", "ls-files"], cwd=source, text=True).splitlines()
        titles = [(source / f).read_text().split("\n")[0][2:] if f.endswith(".md") else f for f in files]
        return f"# {name}\n\n" + "".join(f"* [{title}]({file})\n" for title, file in zip(titles, files))
    if source == DOCS / "operations" / "errors.md":
        # The search ranks headings first, so each row of the tables becomes a section.
        text = re.sub(r"(?m)^\| reason \|.*\n.*\n", "", source.read_text())
        return re.sub(r"(?m)^\| (.+?) \| (.+) \|$", r"### \1\n\n\2\n", text)
    if source.suffix == ".md":
        return source.read_text()
    language = {".mjs": "js", ".tf": "hcl"}.get(source.suffix, source.suffix[1:] or "text")
    return f"# {source.name}\n\n`{name}`\n\n`````{language}\n{source.read_text()}\n`````\n"


def convert(source: Path, searchable: bool) -> list[Path]:
    """Writes one page, and returns the files to which it links."""
    if source.suffix in IMAGES:
        write(address(source), source.read_bytes())
        return []
    linked = []

    def relative(path: Path) -> str:
        return os.path.relpath(path, address(source).parent)

    def relink(match: re.Match) -> str:
        linked.append(resolve(source / "README.md" if source.is_dir() else source, match[0]))
        return relative(address(linked[-1]))

    text = markdown(source)
    lines = text.split("\n")
    for first, end in {tuple(t.map) for t in COMMONMARK.parse(text) if t.type == "inline" and t.map}:
        lines[first:end] = [LINK.sub(relink, line) for line in lines[first:end]]
    text = with_tabs(with_strict_lists("\n".join(lines)))
    if "```mermaid" in text:
        # Without this script, the theme would load Mermaid from a CDN.
        text += f'\n<script src="{relative(PAGES / "mermaid.tiny.js")}"></script>\n'
    settings = {"search": {"exclude": not searchable}}
    if source == ROOT / "README.md":
        settings["hide"] = ["navigation"]
    write(address(source), f"---\n{json.dumps(settings)}\n---\n{text}".encode())
    return linked


def write_commands() -> None:
    """Turns the output of "vez help --all" into a page with a section for each command."""
    text = "# All options of the commands\n\nThe output of `vez help --all`. Most commands also accept the options of `vez`.\n"
    for usage in re.split(r"(?m)^(?=Usage: vez)", (TARGET / "help.txt").read_text())[1:]:
        name = re.match(r"Usage: (vez( [a-z][a-z-]*)*)", usage)[1]
        text += f"\n## {name}\n\n```text\n{usage.strip()}\n```\n"
    write(COMMANDS, text.encode())


def write(file: Path, content: bytes) -> None:
    if not file.exists() or file.read_bytes() != content:
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)


def convert_all() -> list[Path]:
    """Returns the files and folders that are on the site."""
    tabs, listed = navigation()
    sources = list(dict.fromkeys(listed))
    for source in sources:  # Grows while it is read.
        linked = convert(source, searchable=source in listed and source.name != "CHANGELOG.md" and source != CONTENTS)
        sources += [file for file in dict.fromkeys(linked) if file not in sources]
    write_commands()
    nav = json.dumps(tabs).replace('": ', '" = ')
    config = (SITE / "zensical.toml").read_text().replace("[project]\n", f"[project]\nnav = {nav}\n")
    write(PAGES.parent / "zensical.toml", config.encode())
    return sources


def watch() -> None:
    sources, seen = convert_all(), None
    while True:
        times = [source.exists() and source.stat().st_mtime for source in sources]
        if times != seen:
            seen = times
            try:
                sources = convert_all()
            except BrokenSite as error:
                print(error, file=sys.stderr)
        time.sleep(0.5)


if __name__ == "__main__":
    try:
        watch() if "--watch" in sys.argv else convert_all()
    except BrokenSite as error:
        sys.exit(str(error))
