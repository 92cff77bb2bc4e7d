"""Repairs and checks the links within the API references, which other tools have written."""

import re
from html import escape, unescape
from pathlib import Path
from urllib.parse import unquote

# A relative link, up to its query or its fragment. Scripts, in which a tool builds links, are matched first and stay.
LINK = re.compile(
    r'<script\b.*?</script>|(?P<start><a\s[^>]*?)href="(?![a-z]+:|/)(?P<path>(?:&#|[^"#?])+)(?P<rest>[^"]*)"', re.S
)


def repair_links(api: Path) -> list[str]:
    """Returns the links that stay dead."""
    return [dead for page in sorted(api.rglob("*.html")) for dead in repair_page(api, page)]


def repair_page(api: Path, page: Path) -> list[str]:
    name = page.relative_to(api)
    # Dartdoc's script inserts a sidebar into other pages, and resolves its links from the reference's root.
    base = api / name.parts[0] if page.name.endswith("-sidebar.html") else page.parent
    dead = []

    def repair(link: re.Match[str]) -> str:
        if link["path"] is None:
            return link[0]
        path = unescape(link["path"])
        target = base / unquote(path)
        if (target / "index.html").is_file():  # file:// would show the folder as a listing
            return f'{link["start"]}href="{escape(path.rstrip("/"))}/index.html{link["rest"]}"'
        if target.is_file():
            return link[0]
        if name.parts[0] == "rust":  # Rustdoc checks our links itself, but copies those in the text of other crates.
            return link["start"]
        dead.append(f"api/{name}: the link {path} leads to no file")
        return link[0]

    page.write_text(LINK.sub(repair, page.read_text(encoding="utf-8")), encoding="utf-8")
    return dead
