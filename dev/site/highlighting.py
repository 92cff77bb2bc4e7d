"""Colours blocks of code."""

from functools import cache
from typing import cast

from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexer import Lexer, RegexLexer
from pygments.lexers import get_lexer_by_alias
from pygments.lexers.shell import BashSessionLexer
from pygments.lexers.special import TextLexer
from pygments.token import Comment, Generic, Keyword, Name, Number, String, Text
from pygments.util import ClassNotFound

ALIASES = {"Containerfile": "docker", "h": "c", "kt": "kotlin", "kts": "kotlin", "mjs": "js", "svelte": "html"}


class DqlLexer(RegexLexer):
    """DQL as the manual writes it: keywords in capitals, a result after an arrow, and an error after a cross."""

    tokens = {  # noqa: RUF012 - Pygments declares the attribute
        "root": [
            (r"^[→∅].*", Generic.Output),
            (r"^✗.*", Generic.Error),
            (r"--.*|/\*[\s\S]*?\*/", Comment),
            (r"""(['"])(?:\\.|(?!\1).)*\1""", String),
            (r"\B:[a-zA-Z_]\w*", Name.Constant),
            (r"(?:[A-Z][A-Z_]+|true|false|null)\b", Keyword),
            (r"\d[\w.]*", Number),
            (r"\w+(?=\()", Name.Function),
            (r"`[^`]*`|\w+|[\s\S]", Text),
        ]
    }


@cache
def lexer_for(language: str) -> Lexer:
    """Takes the name or the file extension of a language. An unknown language is plain text, as on GitHub."""
    if language in ("dql", "sql"):  # DQL that no test runs is fenced as SQL
        return DqlLexer()
    try:
        return cast("Lexer", get_lexer_by_alias(ALIASES.get(language, language)))  # the stubs lack its type
    except ClassNotFound:
        return TextLexer()


def code_block(code: str, info: str) -> str:
    """Returns the HTML of a fenced block with an info string such as `rust,no_run`."""
    lexer = lexer_for(info.partition(",")[0].strip())
    classes = "highlight plain" if isinstance(lexer, TextLexer | BashSessionLexer) else "highlight"
    html = highlight(code, lexer, HtmlFormatter(wrapcode=True, cssclass=classes))
    return html.replace("\t", "&#9;")  # the generator would expand the tabs
