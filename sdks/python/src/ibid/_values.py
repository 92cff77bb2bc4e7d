"""Converts the app's values to CBOR, by the rule of docs/reference/values.md."""

import contextlib
import dataclasses
import datetime
import enum
import io
import ipaddress
import json
import os
import sys
import uuid
from collections import UserString
from collections.abc import Callable, Iterator, Mapping, Sequence, Set, ValuesView
from decimal import Decimal
from typing import Any

import cbor2

from . import _pydantic
from ._errors import DittoError, ErrorCode
from ._pending import Pending

_MAX_DEPTH = 256
_MAX_CONVERSIONS = 16
_MAX_PATH_LENGTH = 200
_PLAIN = frozenset({str, int, float, bool, bytes, dict, list, type(None)})
_AS_TEXT = (
    uuid.UUID,
    UserString,
    ipaddress.IPv4Address,
    ipaddress.IPv6Address,
    ipaddress.IPv4Network,
    ipaddress.IPv6Network,
)

_converters: dict[type, Callable[[Any], object]] = {}


def register_converter[T](kind: type[T], convert: Callable[[T], object]) -> None:
    """Stores each instance of a class or of its subclasses as the value that `convert` returns for it."""
    if kind in _PLAIN:
        raise DittoError(ErrorCode.VALIDATION_INVALID, f"A {kind.__name__} cannot have a converter; use a subclass")
    _converters[kind] = convert


@dataclasses.dataclass
class Retaining:
    """A converted value, with a resource that must live until the statement's commit."""

    value: object
    resource: object


class Encoder:
    """Encodes one value. An error or a warning names the path within that value."""

    __slots__ = ("_path", "retained", "warnings")

    def __init__(self) -> None:
        self._path: list[str | int] = []
        self.retained: list[object] = []
        self.warnings: list[str] = []

    def encode(self, value: object, code: str) -> bytes:
        """Returns the CBOR, or raises an error with the given code."""
        try:
            return self._encode(value)
        except Exception as error:
            raise DittoError(code, f"Cannot store {self._location(with_indexes=True)}: {error}") from error

    def _encode(self, value: object) -> bytes:
        return cbor2.dumps(self._to_stored(value))

    def _to_stored(self, value: Any) -> object:
        """Returns a value that is plain at every level, and that the engine can store."""
        kind = type(value)
        if kind not in _PLAIN:
            value = self._to_plain(value)
            kind = type(value)
        if kind is dict:
            return self._to_stored_dict(value)
        if kind is list:
            return self._to_stored_list(value)
        if kind is str and not value.isascii():
            value.encode()  # A lone surrogate fails here, where its path is known.
        elif kind is int and not -(1 << 63) <= value < 1 << 63:
            raise ValueError("the integer does not fit into 64 bits with a sign; pass it as a string")
        return value

    def _to_stored_dict(self, value: dict[object, object]) -> dict[object, object]:
        path = self._checked_path()
        fields: dict[object, object] = {}
        for key, item in value.items():
            name = key if type(key) is str else self._name_of(key)
            path.append(name)
            field = self._to_stored(item)
            former = fields.setdefault(self._to_stored(name), field)
            if former is not field and cbor2.dumps(former) != cbor2.dumps(field):
                raise ValueError("two keys have this name, and their values differ")
            path.pop()
        return fields

    def _to_stored_list(self, value: list[object]) -> list[object]:
        path = self._checked_path()
        items = []
        for index, item in enumerate(value):
            path.append(index)
            items.append(self._to_stored(item))
            path.pop()
        return items

    def _checked_path(self) -> list[str | int]:
        if len(self._path) > _MAX_DEPTH:
            raise ValueError(f"it contains itself, or has more than {_MAX_DEPTH} levels")
        return self._path

    def _name_of(self, key: object) -> str:
        plain = str(key) if isinstance(key, Decimal) else self._to_plain(key)
        if isinstance(plain, (dict, list, bytes)):
            raise TypeError(f"a key is a {type(key).__name__}; use a string")
        return plain if isinstance(plain, str) else json.dumps(plain)

    def _to_plain(self, value: object) -> object:
        for _ in range(_MAX_CONVERSIONS):
            if type(value) in _PLAIN:
                return value
            value = (_converter_of(value) or self._convert)(value)
        raise TypeError(f"the conversion of a {type(value).__name__} does not end; return a value of another class")

    def _convert(self, value: Any) -> object:
        """Returns a value whose outermost level is closer to a plain one."""
        if _is_pandas_null(value):
            return None
        if _is_numpy(value):
            return _from_numpy(value)
        if _pydantic.is_model(value):
            return _pydantic.dump(value, _is_foreign)
        match value:
            case Retaining():
                self.retained.append(value.resource)
                return value.value
            case enum.Enum():
                return value.value
            case str():
                return str.__str__(value)
            case int():
                return int(value)
            case float():
                return float(value)
            case Decimal():
                return _from_decimal(value)
            case bytes() | bytearray() | memoryview():
                return bytes(value)
            case datetime.datetime():
                return self._from_datetime(value)
            case datetime.date() | datetime.time():
                return value.isoformat().replace("+00:00", "Z")
            case datetime.timedelta():
                return _from_timedelta(value)
            case os.PathLike():
                return os.fspath(value)
            case _ if isinstance(value, _AS_TEXT):
                return str(value)
            case _ if dataclasses.is_dataclass(type(value)):
                return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
            case Mapping():
                return dict(value)
            case set() | frozenset():
                return self._sorted(value)
            case Sequence() | Set() | ValuesView() | Iterator() if not isinstance(value, io.IOBase):
                return list(value)
        if remedy := _remedy_for(value):
            raise TypeError(f"a {type(value).__name__} has no stored form; {remedy}, or use ibid.register_converter")
        return _pydantic.dump_other(value)

    def _sorted(self, items: Set[object]) -> list[Any]:
        """The order of a set differs between processes, so saving it again would count as a change."""
        plain: list[Any] = [self._to_plain(item) for item in items]
        with contextlib.suppress(TypeError):  # The items have no order of their own.
            return sorted(plain)
        return sorted(plain, key=self._encode)

    def _from_datetime(self, value: datetime.datetime) -> str:
        if value.microsecond % 1000 or getattr(value, "nanosecond", 0):
            self.warnings.append(f"The time in {self._location(with_indexes=False)} is truncated to milliseconds")
        if value.utcoffset() is None:
            return value.isoformat(timespec="milliseconds")
        return value.astimezone(datetime.UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")

    def _location(self, *, with_indexes: bool) -> str:
        steps = (f".{step}" if isinstance(step, str) else f"[{step if with_indexes else ''}]" for step in self._path)
        path = "".join(steps).removeprefix(".")[:_MAX_PATH_LENGTH]
        return path.encode(errors="backslashreplace").decode() or "the value"


def _converter_of(value: object) -> Callable[[Any], object] | None:
    return next((_converters[kind] for kind in type(value).__mro__ if kind in _converters), None)


def _remedy_for(value: object) -> str | None:
    pandas = sys.modules.get("pandas")
    remedies = (
        (Pending, "await it, pass its result()"),
        (io.IOBase, "pass its read()"),
        (getattr(pandas, "DataFrame", ()), 'pass its to_dict("records")'),
        (getattr(pandas, "Series", ()), "pass its to_list() or its to_dict()"),
    )
    return next((remedy for kind, remedy in remedies if isinstance(value, kind)), None)


def _is_foreign(value: object) -> bool:
    """Returns whether Pydantic must leave a value to this module."""
    return _is_numpy(value) or _is_pandas_null(value) or _converter_of(value) is not None


def _is_pandas_null(value: object) -> bool:
    pandas = sys.modules.get("pandas")
    return any(value is getattr(pandas, name, ...) for name in ("NA", "NaT"))


def _is_numpy(value: object) -> bool:
    numpy = sys.modules.get("numpy")
    return isinstance(value, (getattr(numpy, "generic", ()), getattr(numpy, "ndarray", ())))


def _from_numpy(value: Any) -> object:
    if value.dtype.kind not in "mM":
        return value.tolist()
    if value.ndim:
        return list(value)
    # NumPy returns an integer for a time in nanoseconds, and for one beyond Python's range.
    time = value.item()
    if isinstance(time, int):
        time = value.astype(f"{value.dtype.kind}8[us]").item()
    if isinstance(time, int):
        raise ValueError(f"{value} is beyond the years 1 to 9999")
    return time


def _from_decimal(value: Decimal) -> int | float:
    if value.as_tuple().exponent == 0:
        return int(value)
    nearest = float(value)
    if value.is_finite() and value not in (Decimal(repr(nearest)), Decimal.from_float(nearest)):
        raise ValueError(f"a float cannot hold all digits of {value}; round it, or pass it as a string")
    return nearest


def _from_timedelta(value: datetime.timedelta) -> str:
    """Returns the duration of ISO 8601 that Pydantic writes, in which a year has 365 days."""
    length = abs(value)
    years, days = divmod(length.days, 365)
    seconds = f"{length.seconds % 60}.{length.microseconds:06}".rstrip("0").rstrip(".")

    def join(**counts: object) -> str:
        return "".join(f"{count}{unit}" for unit, count in counts.items() if str(count) != "0")

    date, time = join(Y=years, D=days), join(H=length.seconds // 3600, M=length.seconds // 60 % 60, S=seconds)
    return f"{'-' if value.days < 0 else ''}P{date}{'T' if time else ''}{time}" if value else "PT0S"
