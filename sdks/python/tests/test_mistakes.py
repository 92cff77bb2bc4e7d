"""A newcomer's mistakes fail at once, and name the remedy."""

import asyncio
import io
from pathlib import Path
from typing import Any

import pandas
import pytest

from ibid import Ditto, DittoConfig, DittoConfigConnect, DittoError, Store

INSERT = "INSERT INTO cars DOCUMENTS ({'_id': :id})"
ALL = "SELECT * FROM cars ORDER BY _id"


@pytest.mark.parametrize("wrong", ["http://127.0.0.1:1", Path("shop"), {}, DittoConfigConnect.server])
def test_a_configuration_of_another_type_is_not_taken_for_an_empty_one(ditto: Ditto, wrong: Any) -> None:
    with pytest.raises(TypeError, match=r"DittoConfigConnect\.server"):
        DittoConfig("shop", wrong)
    with pytest.raises(TypeError, match="DittoTransportConfig"):
        ditto.transport_config = wrong
    for call in (Ditto.open, Ditto.delete_store):
        with pytest.raises(TypeError, match="DittoConfig"):
            _ = call(wrong)


def test_special_names_do_not_become_folders(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("USERPROFILE", str(tmp_path))
    with Ditto.open(DittoConfig(persistence_directory="~/shop")) as ditto:
        assert ditto.absolute_persistence_directory.samefile(tmp_path / "shop")
    with pytest.raises(DittoError, match="temporary"):
        DittoConfig(persistence_directory=":memory:")


def test_a_property_in_camel_case_is_rejected(ditto: Ditto) -> None:
    for owner, name, meant in (
        (ditto, "deviceName", "device_name"),
        (ditto.auth, "expirationHandler", "expiration_handler"),
        (ditto.presence, "connectionRequestHandler", "connection_request_handler"),
        (ditto.small_peer_info, "isEnabled", "is_enabled"),
    ):
        with pytest.raises(AttributeError, match=meant):
            setattr(owner, name, None)


def test_a_missing_await_or_conversion_is_named(store: Store) -> None:
    call: Any = store.execute(ALL)
    with pytest.raises(AttributeError, match="await it"):
        _ = call.rows
    for value, remedy in (
        (call, "await it"),
        (io.BytesIO(), "read"),
        (pandas.DataFrame(), "records"),
        (pandas.Series([1]), "to_list"),
    ):
        with pytest.raises(DittoError, match=remedy):
            store.execute_sync(INSERT, {"id": value})


def test_a_plain_function_is_no_transaction_without_asyncio(store: Store) -> None:
    with pytest.raises(TypeError, match="with store"):
        _ = store.transaction(lambda transaction: transaction.execute(INSERT, {"id": 1}))


@pytest.mark.parametrize("has_begun", [False, True])
def test_result_does_not_deadlock_with_another_task(store: Store, has_begun: bool) -> None:
    begun, resume = asyncio.Event(), asyncio.Event()

    async def write() -> None:
        async with store.transaction() as transaction:
            begun.set()
            await resume.wait()
            await transaction.execute(INSERT, {"id": 1})

    async def main() -> None:
        earlier = store.execute(INSERT, {"id": 0})
        writer = asyncio.create_task(write())
        await (begun.wait() if has_begun else asyncio.sleep(0))
        earlier.result()
        assert len(store.execute(ALL).result()) == 1
        queued = [store.execute(f"/* a */ -- b\n {INSERT}", {"id": 2}), store.execute(ALL)]
        for statement in queued:
            with pytest.raises(DittoError, match="another task"):
                statement.result(timeout=30)
        resume.set()
        await writer
        assert len(queued[1].result()) == 3

    asyncio.run(main())


@pytest.mark.parametrize("has_begun", [False, True])
def test_a_blocking_call_does_not_deadlock_with_another_task(store: Store, has_begun: bool) -> None:
    begun, resume = asyncio.Event(), asyncio.Event()

    async def write() -> None:
        async with store.transaction() as transaction:
            begun.set()
            await resume.wait()
            await transaction.execute(INSERT, {"id": 1})

    async def main() -> None:
        writer = asyncio.create_task(write())
        await (begun.wait() if has_begun else asyncio.sleep(0))
        with pytest.raises(DittoError, match="another task"):
            store.execute_sync(INSERT, {"id": 0})
        with pytest.raises(DittoError, match="another task"), store.transaction():
            pass
        queued = store.execute(INSERT, {"id": 2})
        assert store.execute_sync(ALL).rows == []
        resume.set()
        await asyncio.gather(writer, queued, asyncio.to_thread(store.execute_sync, INSERT, {"id": 3}))
        async with store.transaction() as transaction:
            transaction.rollback()
            store.execute_sync(INSERT, {"id": 4})

    asyncio.run(main())
    assert [row["_id"] for row in store.execute_sync(ALL)] == [1, 2, 3, 4]
