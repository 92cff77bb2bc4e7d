"""Small checkouts, with planted faults and with the Markdown in which the dialects differ."""

from pathlib import Path
from tempfile import TemporaryDirectory
from unittest import TestCase

from api_links import repair_links
from manual import Manual
from rendering import parse, render
from search import Entry


class RenderingTest(TestCase):
    def test_anchors_are_those_of_github(self) -> None:
        page = render(parse("# C# & `a_b`\n## Again\n## Again"))
        assert all(anchor in page for anchor in ("{#c--a_b}", "{#again}", "{#again-1}"))

    def test_lists_and_tables_are_those_of_github(self) -> None:
        assert render(parse("text\n- a\n  - b")).count("<ul>") == 2
        assert "</div>\n</li>" in render(parse("1. a\n   ```sh\n   b\n   ```\n2. c"))
        assert ">a | b</code>" in render(parse("| x |\n|---|\n| `a \\| b` |"))

    def test_dql_and_the_attributes_of_rust_are_highlighted(self) -> None:
        assert '<span class="k">EVICT</span>' in render(parse("```dql\nEVICT FROM cars\n```"))
        assert '<span class="k">fn</span>' in render(parse("```rust,no_run\nfn main() {}\n```"))

    def test_each_open_block_begins_a_set_of_tabs(self) -> None:
        closed = "<details><summary>Go</summary>\n\n`</details>`\n\n</details>\n"
        tabs = closed.replace("<details>", "<details open>") + closed
        page = render(parse(f"{closed}\ntext\n\n{tabs}{tabs}"))
        assert (page.count("<details"), page.count("tabbed-set"), page.count("<label")) == (1, 2, 4)


class LinkTest(TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(TemporaryDirectory())).resolve()

    def read(self, files: dict[str, str], sources_url: str | None = None) -> Manual:
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)
        manual = Manual(self.root, sources_url, ["java"])
        manual.write(self.root / "out")
        return manual

    def written(self, page: str) -> str:
        return (self.root / "out" / page).read_text()

    def test_dead_links_are_named(self) -> None:
        assert self.read({"docs/README.md": "# A\n[a](#a) [b](#b) [c](c.md)"}).dead_links == [
            "docs/README.md: the link #b leads to no heading",
            "docs/README.md: the link c.md leads to no file",
        ]

    def test_the_lists_of_the_home_page_are_the_menu(self) -> None:
        manual = self.read({"docs/README.md": "## Part\n- Group\n  - [News](../NEWS.md)", "NEWS.md": ""})
        assert manual.menu[1:] == [{"Part": [{"Group": [{"News": "source/NEWS.md"}]}]}]

    def test_an_example_is_a_page_and_other_code_stays_in_the_repository(self) -> None:
        files = {"docs/README.md": "[a](../examples/a.txt) [b](../b.c)", "examples/a.txt": "<b>", "b.c": ""}
        self.read(files)
        assert 'href="source/examples/a.txt.html"' in self.written("index.md")
        assert "&lt;b&gt;" in self.written("source/examples/a.txt.md")
        assert '<a title="b.c in the sources">' in self.written("index.md")
        self.read(files, "https://example.com/tree/")
        assert 'href="https://example.com/tree/b.c"' in self.written("index.md")

    def test_the_search_gets_terms_and_defined_names(self) -> None:
        files = {
            "docs/README.md": "- [Errors](reference/errors.md)",
            "docs/reference/errors.md": "|a|b|\n|-|-|\n|`store/locked`|In use|\n|`word`||\n|`--twice`||\n|`--twice`||",
            "dev/site/search-terms.toml": 'Faults = "reference/errors.md"\nGone = "reference/errors.md#gone"',
        }
        manual = self.read(files)
        assert manual.prepare_search() == [
            Entry("Faults", "reference/errors.html"),
            Entry("The error code store/locked", "reference/errors.html#row-store-locked", "In use"),
        ]
        assert ["#gone" in link for link in manual.dead_links] == [True]
        manual.write(self.root / "out")
        assert '<tr id="row-store-locked">' in self.written("reference/errors.md")

    def test_a_flag_and_a_key_of_one_name_have_different_anchors(self) -> None:
        files = {
            "docs/README.md": "- [Keys](reference/configuration.md)",
            "docs/reference/configuration.md": "|a|b|\n|-|-|\n|`tls-cert`||\n|`--tls-cert`||",
            "dev/site/search-terms.toml": "",
        }
        assert len({entry.location for entry in self.read(files).prepare_search()}) == 2

    def test_the_links_of_references_are_repaired_or_named(self) -> None:
        page = '<a href="class/#a">folder</a> <a href="gone.html">gone</a>'
        self.read({"docs/README.md": "", "api/dart/a.html": page, "api/rust/a.html": page})
        for sdk in "dart", "rust":
            (self.root / "api" / sdk / "class").mkdir()
            (self.root / "api" / sdk / "class/index.html").touch()
        assert repair_links(self.root / "api") == ["api/dart/a.html: the link gone.html leads to no file"]
        assert (self.root / "api/rust/a.html").read_text() == '<a href="class/index.html#a">folder</a> <a >gone</a>'

    def test_a_link_in_a_sidebar_starts_at_the_root_of_its_reference(self) -> None:
        sidebar = "api/dart/ibid/a-sidebar.html"
        self.read({"docs/README.md": "", "api/dart/ibid/index.html": "", sidebar: '<a href="ibid&#47;">a</a>'})
        assert repair_links(self.root / "api") == []
        assert (self.root / sidebar).read_text() == '<a href="ibid/index.html">a</a>'

    def test_only_a_built_reference_is_linked(self) -> None:
        self.read({"docs/README.md": "[a](reference/api.md)", "docs/reference/api.md": "`api/java/` `api/go/`"})
        assert "api/java/index.html" in self.written("reference/api.md")
        assert "api/go/index.html" not in self.written("reference/api.md")
