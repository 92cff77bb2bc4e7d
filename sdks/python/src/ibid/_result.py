"""The results of statements, and the differences between them."""

import dataclasses
import struct
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Self, overload

import cbor2

from . import _pydantic
from ._queue import process

_ROW_LENGTH = struct.Struct(">i")

# The usual start of a read's reply: a map whose only field is `rows`, with a length of four bytes.
_ONLY_ROWS = b"\xa1\x64rows\x5a"
_FIRST_ROW = len(_ONLY_ROWS) + 4


class QueryResultItem(Mapping[str, Any]):
    """One row, which is decoded when it is first used."""

    __slots__ = ("_cbor", "_value")

    def __init__(self, cbor: bytes) -> None:
        self._cbor = cbor
        self._value: dict[str, Any] | None = None

    @property
    def value(self) -> dict[str, Any]:
        """The fields. An observer's results share their unchanged rows, so copy such a row before you modify it."""
        value = self._value
        if value is None:
            value = self._value = cbor2.loads(self._cbor)
        return value

    def decode[T](self, kind: type[T]) -> T:
        """Returns the row as a dataclass or a model, which Pydantic validates, or unchecked as a TypedDict."""
        return _pydantic.load(kind, cbor2.loads(self._cbor))

    def json_string(self) -> str:
        """Returns compact JSON with sorted keys, which is the same in all SDKs."""
        return str(process().call("json.write", cbor=self._cbor))

    def cbor_data(self) -> bytes:
        """Returns the row as CBOR."""
        return self._cbor

    def __getitem__(self, name: str) -> Any:
        return self.value[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self.value)

    def __len__(self) -> int:
        return len(self.value)

    def __repr__(self) -> str:
        return f"QueryResultItem({self.value!r})"


@dataclasses.dataclass
class Commit:
    """The results of one transaction share this, and so learn its id when it commits."""

    id: int | None = None


class QueryResult(Sequence[QueryResultItem]):
    """The items that a statement has returned. They are a copy, which stays readable after any `close`."""

    __slots__ = ("_commit", "_ids", "items")

    def __init__(self, items: list[QueryResultItem], ids: bytes | None = None, commit: Commit | None = None) -> None:
        self.items = items
        self._ids = ids
        self._commit = commit

    @property
    def rows(self) -> list[dict[str, Any]]:
        """The value of each item, as in `pandas.DataFrame(result.rows)`."""
        return [item.value for item in self.items]

    @property
    def mutated_document_ids(self) -> list[Any]:
        """The ids of the documents that the statement has written."""
        return [] if self._ids is None else cbor2.loads(self._ids)

    @property
    def commit_id(self) -> int | None:
        """The commit of a mutation, for `Sync.when_synced`. It is None for a read, and until a transaction commits."""
        return None if self._commit is None else self._commit.id

    def decode[T](self, kind: type[T]) -> list[T]:
        """Returns each row as `QueryResultItem.decode` does."""
        return [item.decode(kind) for item in self.items]

    def close(self) -> None:
        """Does nothing, since a result holds only memory. Programs for Ditto call it."""

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @overload
    def __getitem__(self, index: int) -> QueryResultItem: ...

    @overload
    def __getitem__(self, index: slice) -> list[QueryResultItem]: ...

    def __getitem__(self, index: int | slice) -> QueryResultItem | list[QueryResultItem]:
        return self.items[index]

    def __iter__(self) -> Iterator[QueryResultItem]:
        return iter(self.items)

    def __len__(self) -> int:
        return len(self.items)

    def __repr__(self) -> str:
        return f"<QueryResult with {len(self.items)} items>"


def split_rows(rows: bytes, at: int = 0) -> list[QueryResultItem]:
    items = []
    while at < len(rows):
        start = at + _ROW_LENGTH.size
        at = start + _ROW_LENGTH.unpack_from(rows, at)[0]
        items.append(QueryResultItem(rows[start:at]))
    return items


def result_of(reply: bytes, transaction: Commit | None = None) -> QueryResult:
    if reply.startswith(_ONLY_ROWS):
        return QueryResult(split_rows(reply, _FIRST_ROW))
    fields = cbor2.loads(reply)
    ids = fields.get("ids")
    commit = transaction if transaction and ids else Commit(fields.get("commit"))
    return QueryResult(split_rows(fields.get("rows", b"")), ids, commit)


@dataclasses.dataclass(frozen=True)
class Diff:
    """The positions of the changed rows. Deletions count in the old result. A move has the old and the new position."""

    insertions: list[int]
    deletions: list[int]
    updates: list[int]
    moves: list[tuple[int, int]]


class Differ:
    """Compares each result with the one before, by the `_id` of the rows."""

    def __init__(self) -> None:
        self._last: list[QueryResultItem] = []

    def diff(self, items: Iterable[QueryResultItem]) -> Diff:
        """Returns the changes since the last call. In the first call every row is an insertion."""
        before, after = self._last, list(items)
        head = _count_equal(before, after)
        tail = _count_equal(reversed(before[head:]), reversed(after[head:]))
        reply = process().call("results.diff", before=_abridge(before, head, tail), after=_abridge(after, head, tail))
        self._last = after
        return Diff(reply["insertions"], reply["deletions"], reply["updates"], [tuple(move) for move in reply["moves"]])


def _count_equal(before: Iterable[QueryResultItem], after: Iterable[QueryResultItem]) -> int:
    count = 0
    for old, new in zip(before, after, strict=False):
        if old._cbor != new._cbor:
            break
        count += 1
    return count


def _abridge(items: list[QueryResultItem], head: int, tail: int) -> bytes:
    """Encodes rows. A negative length stands for the first and for the last rows, which both results have."""
    first, last = (_ROW_LENGTH.pack(-count) if count else b"" for count in (head, tail))
    rows = (_ROW_LENGTH.pack(len(item._cbor)) + item._cbor for item in items[head : len(items) - tail])
    return first + b"".join(rows) + last
