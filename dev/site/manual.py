"""Collects the pages of the site: docs/README.md, and the files of the repository that links reach from there."""

import json
import os
import re
import shutil
import tomllib
from collections.abc import Collection
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

from markdown_it.tree import SyntaxTreeNode

from rendering import nodes, parse, plain_text, render
from search import Entry, anchor_definitions

type Menu = list[dict[str, str | Menu]]

PICTURES = {".gif", ".jpg", ".png", ".svg", ".webp"}
SEARCH_TERMS = "dev/site/search-terms.toml"
# The pages whose tables define the names that readers look up, and the words before such a name in a result.
# An earlier match in a title ranks higher, so these words keep `query/invalid` behind the headings about queries.
DEFINING_PAGES = {
    "reference/commands": "The command-line flag",
    "reference/configuration": "The configuration key",
    "reference/diagnosis": "In a diagnosis:",
    "reference/errors": "The error code",
    "reference/settings": "The system setting",
}


class Manual:
    def __init__(self, root: Path, sources_url: str | None, references: Collection[str]) -> None:
        """Reads the checkout `root`. The site will have the API references of the SDKs in `references`."""
        self.dead_links: list[str] = []
        self._root = root
        self._docs = root / "docs"
        self._home = self._docs / "README.md"
        self._sources_url = sources_url
        self._references = references
        self._pages: dict[Path, SyntaxTreeNode] = {}
        self._pictures: set[Path] = set()
        self._unlinked: list[Path] = []
        self._listed: set[Path] = set()  # the pages of the menu, which are the only ones that the search finds
        self.menu = self._read_menu()
        while self._unlinked:
            self._link(self._unlinked.pop())

    def prepare_search(self) -> list[Entry]:
        """Returns the additions to the search index. It adds anchors and dead links, so call it before `write`."""
        entries = []
        for term, link in tomllib.loads((self._root / SEARCH_TERMS).read_text(encoding="utf-8")).items():
            name, _, anchor = link.partition("#")
            file = self._docs / name
            if file in self._listed and file.exists() and (not anchor or anchor in self._anchors(file)):
                entries.append(Entry(term, link.replace(".md", ".html")))
            else:
                self.dead_links.append(f"{SEARCH_TERMS}: the link {link} leads to no page or heading of the menu")
        for name, prefix in DEFINING_PAGES.items():
            if page := self._pages.get(self._docs / f"{name}.md"):
                entries += anchor_definitions(page, f"{name}.html", prefix)
        return entries

    def write(self, folder: Path) -> None:
        """Writes the input of the generator."""
        for file in [*self._pages, *self._pictures]:
            copy = folder / self._place(file)
            copy.parent.mkdir(parents=True, exist_ok=True)
            if file in self._pictures:
                shutil.copyfile(file, copy)
            else:
                header = json.dumps(self._front_matter(file))
                copy.write_text(f"---\n{header}\n---\n\n{render(self._pages[file])}", encoding="utf-8")

    def _front_matter(self, file: Path) -> dict[str, object]:
        if file in self._listed:
            return {}
        return {"search": {"exclude": True}, "hide": ["navigation", "toc"] if file == self._home else ["navigation"]}

    def _place(self, file: Path) -> Path:
        """Returns a file's path in the input of the generator, which would skip a name that begins with a dot."""
        if file.is_relative_to(self._docs):
            place = file.relative_to(self._docs)
        else:
            place = Path("source", *(part.lstrip(".") for part in file.relative_to(self._root).parts))
        if file.name == "README.md":
            return place.with_name("index.md")
        return place if file.suffix in {".md", *PICTURES} else place.with_name(f"{place.name}.md")

    def _page(self, file: Path) -> SyntaxTreeNode:
        if file not in self._pages:
            text = file.read_text(encoding="utf-8")
            if file.suffix != ".md":
                text = f"# `{file.relative_to(self._root)}`\n~~~~~~~~{file.name.rpartition('.')[2]}\n{text}"
            elif file == self._docs / "reference/api.md":
                text = re.sub(r"`api/([\w-]+)/`", self._reference_link, text)
            self._pages[file] = parse(text)
            self._unlinked.append(file)
        return self._pages[file]

    def _anchors(self, file: Path) -> list[str]:
        """Adds a page to the site, and returns the ids of its headings."""
        return [str(block.attrs["id"]) for block in self._page(file).children if block.type == "heading"]

    def _reference_link(self, code: re.Match[str]) -> str:
        return f'<a href="../api/{code[1]}/index.html">{code[0]}</a>' if code[1] in self._references else code[0]

    def _read_menu(self) -> Menu:
        """Each list of the home page is a part of the menu, with the title of the heading above it."""
        menu: Menu = [{"Home": "index.md"}]
        title = ""
        for block in self._page(self._home).children:
            if block.type == "heading":
                title = plain_text(block)
            elif block.type == "bullet_list":
                block.attrs["class"] = "contents"
                menu.append({title: self._menu_of(block)})
        return menu

    def _menu_of(self, items: SyntaxTreeNode) -> Menu:
        menu: Menu = []
        for item in items.children:
            line, *nested = item.children
            entries: Menu = []
            for link in nodes(line, "link"):
                file = (self._docs / urlsplit(str(link.attrs["href"])).path).resolve()
                self._listed.add(file)
                entries.append({plain_text(link): self._place(file).as_posix()})
            menu += [{plain_text(line): entries + self._menu_of(nested[0])}] if nested else entries
        return menu

    def _link(self, page: Path) -> None:
        for kind, attribute in ("link", "href"), ("image", "src"):
            for node in nodes(self._pages[page], kind):
                link = str(node.attrs.pop(attribute))
                if address := self._follow(page, link):
                    node.attrs[attribute] = address
                else:
                    node.attrs["title"] = f"{os.path.relpath(page.parent / link, self._root)} in the sources"

    def _shows(self, target: Path, linked_from: Path) -> bool:
        """Code becomes a page only if users read it: it is an example, or a page of the menu links to it."""
        is_for_users = linked_from in self._listed or target.is_relative_to(self._root / "examples")
        return target.is_file() and (is_for_users or target.suffix in {".md", *PICTURES})

    def _follow(self, page: Path, link: str) -> str | None:
        """Adds the target of a link to the site, and returns its address. A link without an address becomes text."""
        url = urlsplit(link)
        if url.scheme:
            return link
        target = (page.parent / unquote(url.path)).resolve() if url.path else page
        if not target.exists() or not target.is_relative_to(self._root):
            self.dead_links.append(f"{page.relative_to(self._root)}: the link {link} leads to no file")
            return None
        if (target / "README.md").exists():
            target /= "README.md"
        if not self._shows(target, linked_from=page):
            return self._sources_url and f"{self._sources_url.rstrip('/')}/{quote(str(target.relative_to(self._root)))}"
        address = quote(os.path.relpath(self._place(target), self._place(page).parent))
        if target.suffix in PICTURES:
            self._pictures.add(target)
            return address
        anchors = self._anchors(target)
        if url.fragment and unquote(url.fragment) not in anchors:
            self.dead_links.append(f"{page.relative_to(self._root)}: the link {link} leads to no heading")
        return url._replace(path=address.removesuffix(".md") + ".html").geturl()
