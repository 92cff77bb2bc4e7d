"""Renders GitHub's Markdown as the HTML of the theme.

The generator reads another dialect of Markdown, so it gets only the headings in that form, for its table of contents.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import count

from markdown_it import MarkdownIt
from markdown_it.token import Token
from markdown_it.tree import SyntaxTreeNode

from highlighting import code_block

PARSER = MarkdownIt("commonmark").enable(["table", "strikethrough"])

TAB = re.compile(r"<details(?: open)?>\s*<summary>([^<]*)</summary>((?:(?!</?details).)*)</details>\s*", re.DOTALL)
TAB_SET = re.compile(rf"(?=<details open>){TAB.pattern}(?:(?=<details>){TAB.pattern})+", re.DOTALL)

# A table with a longer cell holds sentences, so a phone shows each of its rows as a card.
CELL_CHARS_MAX = 60
# Code in a table stays on one line up to this length.
UNBROKEN_CHARS_MAX = 28


def plain_text(node: SyntaxTreeNode) -> str:
    return "".join(part.content for part in node.walk() if part.type in ("text", "code_inline"))


def nodes(tree: SyntaxTreeNode, kind: str) -> list[SyntaxTreeNode]:
    return [node for node in tree.walk() if node.type == kind]


def parse(markdown: str) -> SyntaxTreeNode:
    """Parses a page, and gives each heading the id that it has on GitHub."""
    tree = SyntaxTreeNode(PARSER.parse(markdown))
    seen: Counter[str] = Counter()
    for heading in nodes(tree, "heading"):
        slug = re.sub(r"[^\w -]", "", plain_text(heading).lower()).replace(" ", "-")
        heading.attrs["id"] = f"{slug}-{seen[slug]}" if seen[slug] else slug
        seen[slug] += 1
    return tree


def render(tree: SyntaxTreeNode) -> str:
    for table in nodes(tree, "table"):
        mark_table(table)
    numbers = count(1)
    return TAB_SET.sub(lambda found: tab_set(TAB.findall(found[0]), next(numbers)), "\n".join(blocks(tree)))


def blocks(tree: SyntaxTreeNode) -> Iterator[str]:
    for block in tree.children:
        if block.type == "heading":
            title = re.sub(r"#$", "&#35;", block[0].content)  # the generator would drop the sign of C#
            yield f"{'#' * int(block.tag[1])} {title} {{#{block.attrs['id']}}}\n"
        else:
            yield PARSER.renderer.render([highlighted(token) for token in block.to_tokens()], PARSER.options, {})


def highlighted(token: Token) -> Token:
    if token.type != "fence":
        return token
    return token.copy(type="html_block", content=code_block(token.content, token.info))


def mark_table(table: SyntaxTreeNode) -> None:
    """Adds the attributes by which manual.css fits a table to the screen."""
    titles = [plain_text(cell) for cell in nodes(table, "th")]
    for index, cell in enumerate(nodes(table, "td")):
        cell.attrs["data-title"] = titles[index % len(titles)]
        if len(plain_text(cell)) > CELL_CHARS_MAX:
            table.attrs["data-prose"] = cell.attrs["data-prose"] = ""
    for code in nodes(table, "code_inline"):
        if len(code.content) <= UNBROKEN_CHARS_MAX:
            code.attrs["class"] = "unbroken"


def tab_set(tabs: Sequence[tuple[str, str]], number: int) -> str:
    """Returns the markup of pymdownx.tabbed, which the theme links and remembers by the labels."""
    name = f"__tabbed_{number}"
    inputs = labels = bodies = ""
    for index, (label, body) in enumerate(tabs, 1):
        inputs += f'<input type="radio" name="{name}" id="{name}_{index}"{" checked" if index == 1 else ""}>'
        labels += f'<label for="{name}_{index}">{label}</label>'
        bodies += f'<div class="tabbed-block">{body}</div>'
    return (
        f'<div class="tabbed-set tabbed-alternate" data-tabs="{number}:{len(tabs)}">{inputs}'
        f'<div class="tabbed-labels" data-search-exclude>{labels}</div>'
        f'<div class="tabbed-content">{bodies}</div></div>\n\n'
    )
