"""Checks what Zensical does not: the files that the built pages load, and the pages that source files name."""

import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from pages import PAGES, ROOT, TARGET, address

HTML = TARGET / "html"
LOADED = re.compile(r'<(?:script|img|link rel="(?:stylesheet|icon)")[^>]* (?:src|href)="(?!data:)([^"?#]+)')


def unavailable_files() -> Iterator[str]:
    """The site must work without other hosts, and in any folder of its own host."""
    for page in HTML.rglob("*.html"):
        # The page for errors can appear at any address, so its paths are absolute.
        if page.is_file() and page != HTML / "404.html":
            for target in LOADED.findall(page.read_text()):
                file = (page.parent / target).resolve()
                if not (file.is_file() and file.is_relative_to(HTML)):
                    yield f"The page {page.relative_to(HTML)} loads {target}, which is not on the site"


def broken_mentions() -> Iterator[str]:
    """Error messages, alerts and comments name pages by their paths, such as docs/operations/alerts.md#vezdown."""
    command = ["git", "grep", "-I", "--only-matching", "-E", r"docs/[a-z0-9/-]+\.md(#[a-z0-9_-]+)?"]
    for line in sorted(set(subprocess.check_output(command, cwd=ROOT, text=True).splitlines())):
        file, _, mention = line.partition(":")
        path, _, anchor = mention.partition("#")
        if not (ROOT / path).exists() or (anchor and f'id="{anchor}"' not in built(ROOT / path).read_text()):
            yield f"{file} names {mention}, which does not exist"


def built(source: Path) -> Path:
    return HTML / address(source).relative_to(PAGES).with_suffix("") / "index.html"


if __name__ == "__main__":
    sys.exit("\n".join([*unavailable_files(), *broken_mentions()]) or None)
