import asyncio
import dataclasses
import gc
import gzip
import pickle
import socket
from datetime import timedelta
from pathlib import Path
from queue import SimpleQueue

import pytest

import ibid
from ibid import Ditto, DittoConfig, DittoError, DittoLogger, DittoTransportConfig, ErrorCode
from ibid._queue import process
from ibid._records import from_fields

LIMIT = 60


def test_the_constants_equal_those_of_the_library() -> None:
    table = (Path(__file__).parents[3] / "hosts/native/error-codes.tsv").read_text()
    assert list(map(str, ErrorCode)) == [line.split()[0] for line in table.splitlines()[1:]]
    assert from_fields(DittoTransportConfig, process().call("transports.defaults")) == DittoTransportConfig()
    info = process().call("process.info")
    assert info["defaultDatabaseID"] == DittoConfig.DEFAULT_DATABASE_ID
    assert info["developmentProvider"] == ibid.AuthenticationProvider.DEVELOPMENT


def test_the_settings_read_back(ditto: Ditto) -> None:
    ditto.device_name = "Till"
    ditto.presence.peer_metadata = ditto.small_peer_info.metadata = {"floor": 2}
    ditto.small_peer_info.sync_scope = "LocalPeerOnly"
    ditto.small_peer_info.is_enabled = False
    assert ditto.device_name == "Till"
    assert ditto.presence.peer_metadata == ditto.small_peer_info.metadata == {"floor": 2}
    assert ditto.presence.graph.local_peer.peer_metadata == {"floor": 2}
    assert (ditto.small_peer_info.sync_scope, ditto.small_peer_info.is_enabled) == ("LocalPeerOnly", False)
    assert ditto.disk_usage.item().result().children
    assert next(iter(ditto.disk_usage.observe())).size_in_bytes > 0
    assert next(iter(ditto.sync.observe_connection())) == ibid.ConnectionStatus(False, None)
    assert "Python" in str(ditto.store.execute_sync("SELECT * FROM system:system_info").rows)


def test_a_closed_database_is_encrypted_and_deleted(ditto: Ditto) -> None:
    key = b"k" * 32
    ditto.store.execute_sync("INSERT INTO cars DOCUMENTS ({})")
    assert ditto.close().done()
    Ditto.change_encryption_key(ditto.config, key).result()
    with pytest.raises(DittoError) as failure:
        Ditto.open_sync(ditto.config)
    assert pickle.loads(pickle.dumps(failure.value)).code == ErrorCode.ENCRYPTION_KEY_REQUIRED
    with Ditto.open(dataclasses.replace(ditto.config, encryption_key=key)) as encrypted:
        assert encrypted.store.execute_sync("SELECT * FROM cars")
        assert repr(key) not in repr(encrypted.config)
    Ditto.delete_store(ditto.config).result()
    with Ditto.open(ditto.config) as empty:
        assert not empty.store.execute_sync("SELECT * FROM cars")


def test_a_folder_opens_right_after_a_close_that_nobody_awaits(ditto: Ditto) -> None:
    async def reopen() -> None:
        closing = ditto.close()
        async with Ditto.open(ditto.config) as reopened:
            assert closing.done()
        assert reopened.is_closed

    asyncio.run(reopen())


def test_a_folder_opens_right_after_a_cancelled_opening(tmp_path: Path) -> None:
    config = DittoConfig(persistence_directory=tmp_path)
    opening = Ditto.open(config)
    opening.cancel()
    with Ditto.open(config) as ditto:
        assert not ditto.store.execute_sync("SELECT * FROM cars")


def test_a_timeout_leaves_no_watch_behind(ditto: Ditto) -> None:
    commit = ditto.store.execute_sync("INSERT INTO cars DOCUMENTS ({})").commit_id
    with pytest.raises(TimeoutError):
        ditto.sync.when_synced(commit).result(0.01)
    with pytest.raises(TimeoutError):
        asyncio.run(asyncio.wait_for(ditto.sync.when_synced(commit), 0.01))
    gc.collect()
    assert not ditto._queue._receivers


def test_a_failure_that_nobody_awaits_is_logged(ditto: Ditto, caplog: pytest.LogCaptureFixture) -> None:
    logout = ditto.auth.logout()
    ditto.close().result()
    del logout
    assert "no code has awaited it" in caplog.text


def test_a_plain_expiration_handler_runs_while_the_loop_is_blocked(tmp_path: Path) -> None:
    """A notebook's cells block like this."""

    async def cell(ditto: Ditto) -> None:
        remaining: SimpleQueue[timedelta] = SimpleQueue()
        ditto.transport_config = DittoTransportConfig()
        ditto.auth.expiration_handler = lambda _, left: remaining.put(left)
        ditto.sync.start()
        assert remaining.get(timeout=LIMIT) == timedelta(0)
        with pytest.raises(ibid.AuthenticationError) as failure:
            await ditto.auth.login("token", "staff")
        assert not failure.value.is_rejected
        assert next(iter(ditto.auth.observe_status())) == ibid.AuthenticationStatus(False, None)

    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        connect = ibid.DittoConfigConnect.server(f"http://127.0.0.1:{refusing.getsockname()[1]}")
        with Ditto.open(DittoConfig("shop", connect, tmp_path)) as ditto:
            asyncio.run(cell(ditto))


def test_a_connection_handler_that_fails_denies(ditto: Ditto, tmp_path: Path) -> None:
    requests: list[ibid.ConnectionRequest] = []

    async def decide(request: ibid.ConnectionRequest) -> ibid.ConnectionRequestAuthorization:
        requests.append(request)
        if len(requests) == 1:
            raise RuntimeError("a fault of the app")
        return ibid.ConnectionRequestAuthorization.ALLOW

    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    ditto.presence.connection_request_handler = decide
    ditto.transport_config = DittoTransportConfig(
        listen=ibid.ListenConfig(ibid.TcpListenConfig(True, "127.0.0.1", port))
    )
    ditto.sync.start()
    assert next(iter(ditto.observe_transport_conditions())).source
    with Ditto.open(DittoConfig("shop", persistence_directory=tmp_path / "other")) as other:
        other.presence.peer_metadata = {"role": "till"}
        other.transport_config = DittoTransportConfig(connect=ibid.ConnectConfig({f"127.0.0.1:{port}"}, set(), 100))
        other.sync.start()
        assert any(graph.local_peer.connections for graph in ditto.presence.observe())
    assert [request.peer_metadata for request in requests[:2]] == [{"role": "till"}] * 2


@pytest.mark.usefixtures("ditto")
def test_an_export_has_the_apps_lines(tmp_path: Path) -> None:
    DittoLogger.log(ibid.LogLevel.INFO, "The till has opened")
    export = tmp_path / "log.gz"
    assert DittoLogger.export_to_file(export).result() == export.stat().st_size
    assert b"The till has opened" in gzip.decompress(export.read_bytes())
