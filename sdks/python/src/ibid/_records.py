"""Converts between the SDK's dataclasses and the library's objects, whose names are in camel case."""

import dataclasses
import enum
import functools
import re
import typing
from typing import Any


def from_fields[T](kind: type[T], fields: dict[str, Any]) -> T:
    """Ignores unknown fields, and takes None for absent ones."""
    layout = _layout(typing.cast("type", kind))
    return kind(**{name: _from_value(hint, fields.get(key)) for name, key, hint in layout})


def to_fields(record: object) -> dict[str, Any]:
    kind: type = type(record)
    assert dataclasses.is_dataclass(record), kind
    values = {key: getattr(record, name) for name, key, _ in _layout(kind)}
    return {key: to_fields(value) if dataclasses.is_dataclass(value) else value for key, value in values.items()}


@functools.cache
def _layout(kind: type) -> list[tuple[str, str, Any]]:
    """Returns the name, the library's name and the type of each field."""
    hints = typing.get_type_hints(kind)
    return [(name, re.sub("_(.?)", lambda match: match[1].upper(), name), hint) for name, hint in hints.items()]


def _from_value(hint: Any, value: Any) -> object:
    container = typing.get_origin(hint)
    if container in (list, set):
        return container(_from_value(typing.get_args(hint)[0], item) for item in value or ())
    if isinstance(hint, enum.EnumType):
        return hint(value)
    return from_fields(hint, value) if isinstance(hint, type) and dataclasses.is_dataclass(hint) else value
