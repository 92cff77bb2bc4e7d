"""Encodes the requests of statements."""

import functools

import cbor2

from ._errors import DittoError, ErrorCode
from ._queue import Arguments, encode

_INVALID = ErrorCode.QUERY_ARGUMENTS_INVALID
_NO_ARGUMENTS = cbor2.dumps({})
_MAJOR_TYPE_MAP = 5
_MAX_CACHED_LENGTH = 4096


def encode_arguments(arguments: Arguments | None, retained: list[object] | None = None) -> bytes:
    if arguments is None:
        return _NO_ARGUMENTS
    cbor = encode(arguments, _INVALID, retained)
    if cbor[0] >> 5 != _MAJOR_TYPE_MAP:
        raise DittoError(_INVALID, f'The arguments are a {type(arguments).__name__}; pass {{"id": 7}} for :id')
    return cbor


def encode_statement(query: str, arguments: bytes, is_nested: bool, is_awaited: bool) -> bytes:
    """Returns the request of `store.execute`."""
    start = _cached_start if len(query) <= _MAX_CACHED_LENGTH else _start
    return start(query, is_nested, is_awaited) + cbor2.dumps(arguments)


def _start(query: str, is_nested: bool, is_awaited: bool) -> bytes:
    """Returns a request up to the value of its last field, `args`."""
    flags = {name: True for name, is_set in (("isNested", is_nested), ("isAwaited", is_awaited)) if is_set}
    return encode({"query": query, **flags, "args": None}, ErrorCode.QUERY_INVALID).removesuffix(cbor2.dumps(None))


_cached_start = functools.lru_cache(maxsize=256)(_start)
