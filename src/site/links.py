#!/usr/bin/env python3
"""Writes the pages for the site with the links that hold there: src/site/links.py JAVADOC FOLDER.

The README becomes the front page. A link to a source file becomes the path of that file, because the site has no
sources. The name of a class in backticks becomes a link to its page in the folder JAVADOC.
"""
import re
import sys
from pathlib import Path

SITE = Path(__file__).resolve().parent
ROOT = SITE.parents[1]
MANUAL = SITE / "markdown"
README = ROOT / "README.md"

# Blocks of code and headings are matched first, so that they get no links.
PART = re.compile(
    r"^ *```.*?^ *```|(?P<heading>^#[^\n]*)"
    r"|\[(?P<text>[^][]*)\]\((?P<file>[^)#\s]*)(?P<anchor>#[^)\s]*)?\)|`(?P<code>[^`]+)`",
    re.MULTILINE | re.DOTALL,
)
# Matches Raft, io.balsa.Raft, Raft.start(…), Command<R> and @RoutingKey.
CLASS = re.compile(r"@?(?:io\.balsa\.(?:[a-z]+\.)*)?([A-Z]\w+)(?:[.#<(].*)?")


def link(page, part):
    if not part["file"] or "://" in part["file"]:
        return part[0]
    target = (page.parent / part["file"]).resolve()
    if not target.exists():
        sys.exit(f"{page.relative_to(ROOT)} links to {part['file']}, which does not exist")
    if target == README:
        path = "index.md"
    elif target.is_relative_to(MANUAL):
        path = target.relative_to(MANUAL)
    elif target.is_relative_to(SITE / "resources"):
        path = target.name
    else:
        return f"{part['text']} (`{target.relative_to(ROOT)}` in the sources)"
    return f"[{part['text']}]({path}{part['anchor'] or ''})"


def searchable(heading):
    """The search does not split words at dots and slashes. With the hidden words, data-dir finds raft.data-dir."""
    if not re.search(r"\w[./]\w", heading):
        return heading
    return heading + "\n\n<p hidden>" + " ".join(re.findall(r"[\w-]+", heading)) + "</p>"


def rewrite(page, javadoc):
    def change(part):
        if part["heading"]:
            return searchable(part[0])
        if part["code"] is None:
            return link(page, part)
        named = CLASS.fullmatch(part["code"])
        target = javadoc.get(named[1] if named else part["code"])
        return f"[{part[0]}]({target})" if target else part[0]

    return PART.sub(change, page.read_text("utf-8"))


def main(api, folder):
    javadoc = {file.stem: f"api/{file.relative_to(api)}" for file in sorted(api.glob("io/**/[A-Z]*.html"))}
    javadoc["api/index.html"] = "api/index.html"
    for page in [README, *MANUAL.glob("*.md")]:
        (folder / ("index.md" if page == README else page.name)).write_text(rewrite(page, javadoc), "utf-8")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*map(Path, sys.argv[1:]))
