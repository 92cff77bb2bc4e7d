"""Writes and reads the app's classes through Pydantic 2, which is imported only for an app that uses it."""

import datetime
import functools
import sys
import typing
from collections import deque
from collections.abc import Callable
from decimal import Decimal
from typing import Any

from ._errors import DittoError, ErrorCode

_SEQUENCES = (list, tuple, deque)
_MASK = "**********"


def is_model(value: object) -> bool:
    return hasattr(type(value), "__pydantic_serializer__")


def dump(model: Any, is_foreign: Callable[[object], bool]) -> object:
    """Returns a model's JSON form, but with the bytes, numbers and times that no serializer of the app has changed.

    Pydantic has no such mode, so this merges its two modes. The JSON mode omits the values that it cannot write.
    """

    def is_omitted(value: object) -> bool:
        return is_foreign(value) or (isinstance(value, (bytes, bytearray)) and not value.isascii())

    write = functools.partial(type(model).__pydantic_serializer__.to_python, model)
    native = write(by_alias=True)
    if "_id" in getattr(model, "__private_attributes__", ()) and "_id" not in native:
        raise TypeError('Pydantic omits the private attribute _id; declare it as `id: str = Field(alias="_id")`')
    try:
        written = write(mode="json", by_alias=True)
    except ValueError, TypeError:
        written = write(mode="json", by_alias=True, exclude=_paths(write(by_alias=False), is_omitted))
    return _merge(native, written, is_omitted)


def _paths(value: object, is_omitted: Callable[[object], bool]) -> dict[Any, Any]:
    """Returns the places of the omitted values, in the form of Pydantic's argument `exclude`."""
    entries = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, _SEQUENCES) else ()
    return {key: below for key, item in entries if (below := is_omitted(item) or _paths(item, is_omitted))}


def _merge(native: Any, written: Any, is_omitted: Callable[[object], bool]) -> object:
    if isinstance(native, dict) and isinstance(written, dict):
        keys = {key if isinstance(key, str) else next(iter(_by_default({key: None}))): key for key in native}
        if len(keys) < len(native):
            return native  # The encoder reports the keys that have one name.
        merged = {key: native[key] for name, key in keys.items() if name not in written and is_omitted(native[key])}
        for name, item in written.items():
            merged[name] = _merge(native[keys[name]], item, is_omitted) if name in keys else item
        return merged
    if isinstance(native, _SEQUENCES) and isinstance(written, list):
        if len(native) == len(written):
            return [_merge(item, other, is_omitted) for item, other in zip(native, written, strict=True)]
        if len(native) == len(written) + sum(map(is_omitted, native)):
            rest = iter(written)
            return [item if is_omitted(item) else _merge(item, next(rest), is_omitted) for item in native]
    if isinstance(native, (set, frozenset)) and isinstance(written, list):
        return native if sorted(map(repr, _by_default(native) or ())) == sorted(map(repr, written)) else written
    if _is_secret(native) and written == _MASK:
        return native  # The encoder rejects it with its path.
    has_own_form = isinstance(native, (bytes, bytearray, Decimal, datetime.datetime)) or is_omitted(native)
    return native if has_own_form and written is not None and written == _by_default(native) else written


def _by_default(value: object) -> Any:
    """Returns what Pydantic writes without the app's serializers, or None if it cannot write the value."""
    from pydantic_core import to_jsonable_python

    try:
        return to_jsonable_python(value)
    except ValueError:
        return None


def _is_secret(value: object) -> bool:
    return hasattr(value, "get_secret_value")


def dump_other(value: object) -> object:
    """Converts a value whose class tells Pydantic how to write it, such as a URL, and rejects any other."""
    kind: type = type(value)
    if _is_secret(value):
        raise TypeError(f"a {kind.__name__} would be stored as asterisks; pass its get_secret_value()")
    if "pydantic" in sys.modules and hasattr(kind, "__get_pydantic_core_schema__"):
        return _adapter(kind).dump_python(value, mode="json", by_alias=True)
    raise TypeError(f"a {kind.__name__} has no stored form; pass a dict or a dataclass, or use ibid.register_converter")


def load[T](kind: type[T], row: dict[str, Any]) -> T:
    if typing.is_typeddict(kind):
        return typing.cast("T", row)
    try:
        loaded: T = _adapter(typing.cast("type", kind)).validate_python(row, strict=False)
    except ValueError as error:
        message = f"The row with the id {row.get('_id')!r} does not fit: {error}"
        raise DittoError(ErrorCode.VALIDATION_TYPE_MISMATCH, message) from error
    return loaded


@functools.lru_cache(maxsize=256)
def _adapter(kind: type) -> Any:
    try:
        from pydantic import TypeAdapter
    except ImportError as error:
        message = f"Decoding a {kind.__name__} needs Pydantic 2; run `pip install pydantic`, or use a TypedDict"
        raise DittoError(ErrorCode.SDK_UNSUPPORTED, message) from error
    return TypeAdapter(kind)
