"""Adds titles to Zensical's search index, which ranks a match in a title above every match in a text."""

import json
import re
from collections import defaultdict
from collections.abc import Iterable
from html import escape
from pathlib import Path
from typing import NamedTuple

from markdown_it.tree import SyntaxTreeNode

from rendering import nodes, plain_text

# An error code, a flag, or the name of a setting or a finding. A plain word would hide the headings that have it.
NAME = re.compile(r"[a-z0-9]*[-_/][\w/-]+")


class Entry(NamedTuple):
    title: str
    location: str
    text: str | None = None
    """Without a text, the entry shows that of the section at its location."""


def anchor_definitions(page: SyntaxTreeNode, address: str, prefix: str) -> list[Entry]:
    """Gives an id and an entry to each row of a table that begins with a name with which no other row begins."""
    rows: defaultdict[str, list[SyntaxTreeNode]] = defaultdict(list)
    for row in nodes(page, "tr"):
        for code in nodes(row[0], "code_inline"):
            if found := NAME.match(code.content):
                rows[found[0]].append(row)
    entries = []
    anchors: set[str] = set()
    for title, (row, *others) in rows.items():
        if not others:
            name = f"row-{title.lstrip('-').replace('/', '-')}"
            anchor = str(row.attrs.setdefault("id", f"{name}-1" if name in anchors else name))
            anchors.add(anchor)
            text = " · ".join(map(plain_text, row.children[1:]))
            entries.append(Entry(f"{prefix} {title}", f"{address}#{anchor}", text))
    return entries


def extend_index(site: Path, entries: Iterable[Entry]) -> None:
    index = json.loads((site / "search.json").read_text(encoding="utf-8"))
    sections = {item["location"]: item for item in index["items"]}
    for title, location, text in entries:
        section = sections.get(location) or sections[location.partition("#")[0]]
        # A match in the path ranks a search term above the headings that begin with the same word.
        own = {"path": [escape(title)]} if text is None else {"text": escape(text, quote=False)}
        index["items"].append(section | own | {"title": escape(title), "location": location})
    written = json.dumps(index, separators=(",", ":"))
    (site / "search.json").write_text(written)
    (site / "search.js").write_text(f"var __index = {written};")  # for a page from file://, which cannot fetch
