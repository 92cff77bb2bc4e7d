"""Compares the stored values with what json and Pydantic write, wherever a value stands."""

import collections
import enum
import io
import ipaddress
import json
import random
import uuid
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal
from pathlib import Path
from typing import Annotated, Any, NamedTuple, TypedDict

import numpy
import pandas
import pydantic
import pytest
from pydantic.alias_generators import to_camel
from pydantic_core import to_json

from ibid import Ditto, DittoConfig, DittoError, ErrorCode, Store, register_converter

INSTANT = datetime(2026, 3, 15, 11, 30, 45, 120_000, timezone(timedelta(hours=1)))


@pytest.fixture(scope="module")
def store(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Store]:
    with Ditto.open(DittoConfig(persistence_directory=tmp_path_factory.mktemp("values"))) as ditto:
        yield ditto.store


class Color(str, enum.Enum):  # noqa: UP042, since its str() is not its value
    RED = "red"


class Access(enum.IntFlag):
    READ = 1
    WRITE = 2


class Point(NamedTuple):
    x: int
    y: float


@dataclass(slots=True)
class Box:
    content: object


class Model(pydantic.BaseModel):
    inner: Any = pydantic.Field(serialization_alias="content")


class Converted(pydantic.BaseModel):
    model_config = pydantic.ConfigDict(alias_generator=to_camel, ser_json_bytes="hex", extra="allow")

    unit_price: Annotated[Decimal, pydantic.PlainSerializer(lambda price: f"{price} EUR")] = Decimal("1.50")
    sold_at: Annotated[datetime, pydantic.PlainSerializer(datetime.timestamp, when_used="json")] = INSTANT
    digest: bytes = b"\xff"
    hidden: int = pydantic.Field(default=1, exclude=True)
    by_day: dict[date, Color] = {date(2026, 1, 2): Color.RED}


class PrivateId(pydantic.BaseModel):
    _id: str


class Money:
    cents = 150


register_converter(Money, lambda money: {"cents": money.cents})


def stored(store: Store, value: object) -> Any:
    with store.transaction() as transaction:
        transaction.execute_sync("INSERT INTO things DOCUMENTS ({'values': [:value]})", {"value": value})
        (item,) = transaction.execute_sync("SELECT * FROM things")
        transaction.rollback()
    return item["values"][0]


def exactly(value: object) -> str:
    """Distinguishes 1, 1.0 and True."""
    return json.dumps(value, sort_keys=True, default=lambda data: {"bytes": data.hex()})


def assert_stored_everywhere(store: Store, value: object, expected: object) -> None:
    found = [
        stored(store, value),
        stored(store, [value])[0],
        stored(store, {"field": value})["field"],
        stored(store, Box(value))["content"],
        stored(store, Model(inner=value))["content"],
        stored(store, Model(inner=[1, value, 2]))["content"][1],
        stored(store, Model(inner={7: Model(inner=Box(value))}))["content"]["7"]["content"]["content"],
    ]
    assert list(map(exactly, found)) == [exactly(expected)] * len(found)


def random_json(chance: random.Random, depth: int) -> object:
    def text() -> str:
        return "".join(chance.choices('a"\0é日🍰', k=chance.choice([0, 1, 9, 12, 300])))

    size = chance.choice([0, 1, 3, 25])
    if depth and chance.random() < 0.4:
        return {text(): random_json(chance, depth - 1) for _ in range(size)}
    if depth and chance.random() < 0.4:
        return [random_json(chance, depth - 1) for _ in range(size)]
    integer = chance.getrandbits(chance.randrange(64))
    return chance.choice([None, True, False, text(), integer, ~integer, float(integer), chance.random()])


def test_plain_values_are_stored_as_json_writes_them(store: Store) -> None:
    keys = {1: "a", 2.5: "b", None: "c", False: "d", Color.RED: "e", Access.WRITE: "f"}
    for value in [keys, *(random_json(random.Random(seed), 2) for seed in range(200))]:
        assert exactly(stored(store, value)) == exactly(json.loads(json.dumps(value)))


@pytest.mark.parametrize(
    "value",
    [
        Color.RED,
        Access.READ | Access.WRITE,
        Point(1, 2.0),
        Box(Box(None)),
        uuid.UUID(int=7),
        {uuid.UUID(int=7): 1, Decimal("1.50"): 2, date(2026, 1, 2): 3},
        date(26, 3, 15),
        time(1, 2, 3, 4000),
        time(1, 2, tzinfo=UTC),
        timedelta(0),
        timedelta(days=400, seconds=3610),
        timedelta(microseconds=-1500),
        Path("/a/b"),
        ipaddress.ip_interface("10.0.0.1/8"),
        collections.Counter("aab"),
        frozenset([1]),
        pydantic.HttpUrl("https://example.com/a"),
        pydantic.RootModel[list[int]]([1]),
        Converted.model_validate({"further": 1}),
    ],
    ids=repr,
)
def test_other_values_are_stored_as_pydantic_writes_them(store: Store, value: object) -> None:
    assert_stored_everywhere(store, value, json.loads(to_json(value, by_alias=True)))


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        (b"text", b"text"),
        (bytearray(b"\xff\0"), b"\xff\0"),
        (Decimal("19.990"), 19.99),
        (Decimal("10.0"), 10.0),
        (Decimal("10"), 10),
        (-(2**63), -(2**63)),
        (INSTANT, "2026-03-15T10:30:45.120Z"),
        (datetime(2026, 3, 15), "2026-03-15T00:00:00.000"),
        ({"b", "c", "a"}, ["a", "b", "c"]),
        ({INSTANT}, ["2026-03-15T10:30:45.120Z"]),
        (Money(), {"cents": 150}),
        (numpy.int8(-3), -3),
        (numpy.uint64(2**63 - 1), 2**63 - 1),
        (numpy.bool_(True), True),
        (numpy.float32(0.1), 0.10000000149011612),
        (numpy.float64(2), 2.0),
        (numpy.str_("a"), "a"),
        (numpy.array([[1, 2]]), [[1, 2]]),
        (numpy.array(["2026-03-15T10:30", "NaT"], "datetime64[ns]"), ["2026-03-15T10:30:00.000", None]),
        (numpy.timedelta64(10**9, "ns"), "PT1S"),
        (pandas.Timestamp(INSTANT), "2026-03-15T10:30:45.120Z"),
        (pandas.NaT, None),
        (pandas.NA, None),
    ],
    ids=repr,
)
def test_bytes_numbers_and_times_have_their_own_form(store: Store, value: object, expected: object) -> None:
    assert_stored_everywhere(store, value, expected)


@pytest.mark.parametrize(
    "value",
    [
        2**63,
        numpy.uint64(2**63),
        Decimal("12345678901234567.89"),
        Decimal("1e400"),
        "\ud800",
        {1: "a", "1": "b"},
        object(),
        print,
        pydantic.SecretStr("key"),
        datetime.min.replace(tzinfo=timezone(timedelta(hours=1))),
    ],
    ids=ascii,
)
def test_a_value_that_would_lose_content_is_an_error_with_its_path(store: Store, value: object) -> None:
    for wrapped in (value, Box(value), Model(inner=value)):
        with pytest.raises(DittoError, match=r"query/arguments-invalid: Cannot store value\.lines\[1\]"):
            stored(store, {"lines": [0, wrapped]})


def test_mistakes_name_their_remedy(store: Store) -> None:
    cycle: list[object] = []
    cycle.append(cycle)
    for value, remedy in [
        (cycle, "contains itself"),
        (PrivateId(_id="a"), "alias"),
        (io.BytesIO(), "register_converter"),
    ]:
        with pytest.raises(DittoError, match=remedy):
            stored(store, value)
    with pytest.raises(DittoError, match="The arguments are a tuple"):
        store.execute("SELECT * FROM cars WHERE _id = :id", (1,))  # type: ignore[arg-type]


@pytest.mark.parametrize("number", [float("nan"), float("inf"), Decimal("NaN")])
def test_a_number_that_is_not_finite_is_rejected(store: Store, number: object) -> None:
    with pytest.raises(DittoError, match="humidity"):
        store.execute_sync("INSERT INTO readings DOCUMENTS (:doc)", {"doc": {"humidity": number}})


def test_rows_read_back_into_the_apps_classes(store: Store) -> None:
    @dataclass
    class Sale:
        _id: uuid.UUID
        at: datetime
        price: Decimal
        color: Color
        receipt: bytes

    class Row(TypedDict):
        price: float

    sale = Sale(uuid.uuid4(), INSTANT, Decimal("19.99"), Color.RED, b"\xff")
    store.execute_sync("INSERT INTO sales DOCUMENTS (:sale)", {"sale": sale})
    assert store.execute_sync("SELECT * FROM sales").decode(Sale) == [sale]
    prices = store.execute_sync("SELECT price FROM sales")
    assert prices.decode(Row) == [{"price": 19.99}]
    with pytest.raises(DittoError, match=ErrorCode.VALIDATION_TYPE_MISMATCH):
        prices.decode(Sale)


def test_a_frame_of_pandas_goes_in_and_out(store: Store) -> None:
    frame = pandas.DataFrame({"_id": [1, 2], "city": ["Oslo", "Rome"], "price": [1.0, 2.5]})
    store.execute_sync("INSERT INTO trips DOCUMENTS (:trips)", {"trips": frame.to_dict("records")})
    result = store.execute_sync("SELECT * FROM trips ORDER BY _id")
    assert pandas.DataFrame(result.rows).equals(frame)
    assert pandas.DataFrame(result).equals(frame)
