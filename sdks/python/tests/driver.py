"""Runs the commands of the shared scenarios through the public API. The protocol is in sdks/scenarios/README.md."""

import asyncio
import gc
import json
import re
import struct
import sys
import threading
import traceback
import weakref
from collections.abc import Callable, Coroutine
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from typing import Any

import ibid

created: dict[int, Any] = {}
stores: dict[int, ibid.Store] = {}
signals: dict[int, Callable[[], object]] = {}
cancellations: dict[int, Callable[[], object]] = {}
tasks: set[asyncio.Task[None]] = set()
output = threading.Lock()

NOTATIONS: dict[str, Callable[[Any], object]] = {
    "$int": int,
    "$wide": int,
    "$decimal": Decimal,
    "$bytes": bytes.fromhex,
    "$float": lambda bits: struct.unpack(">d", bytes.fromhex(bits))[0],
    "$instant": lambda micros: datetime.fromtimestamp(0, UTC) + timedelta(microseconds=int(micros)),
    "$attachment": created.get,
}


class AppError(Exception):
    """The failure with which a scenario ends a transaction."""


class Command:
    """Has a method `op_NAME` for each command."""

    def __init__(self, fields: dict[str, Any], transaction: ibid.Transaction | None = None) -> None:
        self.fields = fields
        self.transaction = transaction
        self.id: int = fields.get("id", 0)

    def __getitem__(self, name: str) -> Any:
        return self.fields.get(name)

    @property
    def ditto(self) -> ibid.Ditto:
        ditto: ibid.Ditto = created[self["db"]]
        return ditto

    @property
    def store(self) -> ibid.Store:
        return stores[self["db"]]

    @property
    def arguments(self) -> Any:
        return from_notation(self["args"])

    def write(self, kind: str, value: object) -> None:
        with output:
            print(json.dumps({"id": self.id, kind: value}), flush=True)

    def emit(self, event: object) -> None:
        self.write("event", event)

    async def answer(self) -> None:
        try:
            self.write("ok", await getattr(self, "op_" + re.sub("([A-Z])", r"_\1", self["op"]).lower())())
        except ibid.DittoError as error:
            self.write("error", {"code": error.code, "message": error.message})
        except asyncio.CancelledError:
            self.write("error", {"code": "cancelled", "message": ""})
            raise
        except Exception as error:
            code = "app" if isinstance(error, AppError) else "driver"
            self.write("error", {"code": code, "message": traceback.format_exc()})

    async def op_open(self) -> None:
        connect = ibid.DittoConfigConnect.small_peers_only(self["privateKey"])
        if self["url"]:
            connect = ibid.DittoConfigConnect.server(self["url"], self["caFile"])
        key = self["encryptionKey"] and bytes.fromhex(self["encryptionKey"])
        ditto = await ibid.Ditto.open(ibid.DittoConfig(self["databaseID"], connect, self["directory"], key))
        created[self.id], stores[self.id] = ditto, ditto.store
        ditto.update_transport_config(lambda config: config.set_all_peer_to_peer_enabled(False))

    async def op_close(self) -> None:
        await self.ditto.close()

    def execute(self) -> ibid.Pending[ibid.QueryResult]:
        target = self.transaction if self.transaction and self["inTransaction"] else self.store
        return target.execute(self["query"], self.arguments)

    async def op_execute(self) -> object:
        return describe(await self.execute())

    async def op_resave(self) -> object:
        document = (await self.execute())[0].value
        return describe(await self.store.execute(self["statement"], {"doc": document}))

    async def op_transaction(self) -> None:
        if self["cancellable"] or self["blocksUi"]:
            task = asyncio.current_task()
            assert task
            cancellations[self.id] = task.cancel
            self.emit(None)
        if self["blocksUi"]:
            await asyncio.to_thread(self.block_on_transaction)
        else:
            await self.store.transaction(self.run_steps, is_read_only=self["readOnly"])

    def block_on_transaction(self) -> None:
        with self.store.transaction(is_read_only=self["readOnly"]) as transaction:
            asyncio.run(self.run_steps(transaction))

    async def run_steps(self, transaction: ibid.Transaction) -> ibid.TransactionCompletionAction:
        created[self.id] = transaction
        for step in self["steps"]:
            await Command(step, transaction).answer()
        if self["end"] == "throw":
            raise AppError
        return ibid.TransactionCompletionAction(self["end"])

    async def op_execute_late(self) -> object:
        return describe(await created[self["target"]].execute(self["query"]))

    async def op_keep_only_store(self) -> None:
        created[self["db"]] = weakref.proxy(self.ditto)
        gc.collect()

    async def op_stream(self) -> None:
        created[self.id] = self.store.observe(self["query"])

    async def op_listen(self) -> None:
        async def listen() -> None:
            async for result in created[self["target"]]:
                await self.emit_and_pause(rows_of(result))

        cancellations[self.id] = spawn(listen()).cancel

    async def op_wait(self) -> None:
        await self.emit_and_pause(None)

    async def emit_and_pause(self, event: object) -> None:
        signal = asyncio.Event()
        signals[self.id] = signal.set
        self.emit(event)
        await signal.wait()

    async def op_observe(self) -> None:
        def report(result: ibid.QueryResult, signal_next: Callable[[], None] = lambda: None) -> None:
            signals[self.id] = signal_next
            self.emit(rows_of(result))

        register = self.store.register_observer_with_signal_next if self["manual"] else self.store.register_observer
        cancellations[self.id] = register(self["query"], report, self.arguments).cancel

    async def op_observe_once(self) -> object:
        async with self.store.observe(self["query"], self.arguments) as results:
            return rows_of(await anext(aiter(results)))

    async def op_signal(self) -> None:
        signals[self["target"]]()

    async def op_cancel(self) -> None:
        cancellations[self["target"]]()

    async def op_subscribe(self) -> None:
        priority: Any = self.fields.get("priority", "normal")
        subscription = self.ditto.sync.register_subscription(self["query"], self.arguments, priority=priority)
        cancellations[self.id] = subscription.cancel

    async def op_transports(self) -> None:
        config = self.ditto.transport_config
        config.peer_to_peer.lan.enabled = self["lan"]
        config.connect.tcp_servers = set(self["connect"])
        config.listen.tcp = ibid.TcpListenConfig(self["listen"] is not None, "127.0.0.1", self["listen"] or 0)
        self.ditto.transport_config = config

    async def op_sync(self) -> None:
        (self.ditto.sync.start if self["active"] else self.ditto.sync.stop)()

    async def op_await_complete(self) -> None:
        await self.ditto.sync.when_subscriptions_complete()

    async def op_await_synced(self) -> None:
        await self.ditto.sync.when_synced(self["commit"])

    async def op_login(self) -> object:
        return {"clientInfo": await self.ditto.auth.login(self["token"], self["provider"])}

    async def op_on_expiration(self) -> None:
        tokens = self["tokens"]

        async def renew(ditto: ibid.Ditto, left: timedelta) -> None:
            code = None
            try:
                if tokens:
                    await ditto.auth.login(tokens.pop(0) if len(tokens) > 1 else tokens[0], self["provider"])
            except ibid.DittoError as error:
                code = error.code
            self.emit({"secondsLeft": left.total_seconds(), "error": code})

        self.ditto.auth.expiration_handler = renew

    async def op_logout(self) -> None:
        await self.ditto.auth.logout()

    async def op_remember(self) -> None:
        await self.ditto.auth.remember(self["secret"])

    async def op_lock(self) -> None:
        await self.ditto.auth.lock()

    async def op_switch_to(self) -> None:
        await self.ditto.auth.switch_to(self["user"], self["secret"])

    async def op_remembered(self) -> object:
        return {"users": self.ditto.auth.remembered_users}

    async def op_status(self) -> object:
        user = self.ditto.auth.status.user_id if self.ditto.config.connect.url else None
        return {"userID": user, "isSyncActive": self.ditto.sync.is_active}

    async def op_attach(self) -> object:
        attachment = created[self.id] = await self.store.new_attachment(self["path"], self["metadata"])
        return {"id": attachment.id, "len": attachment.len}

    async def op_fetch(self) -> None:
        def report(progress: ibid.FetchProgress) -> None:
            self.emit({"type": "progress", "downloaded": progress.downloaded_bytes, "total": progress.total_bytes})

        fetch = self.store.fetch_attachment((await self.execute())[0].value[self["field"]], report)
        cancellations[self.id] = fetch.cancel
        spawn(self.save(fetch))

    async def save(self, fetch: ibid.Pending[ibid.Attachment]) -> None:
        try:
            with await fetch as attachment:
                await attachment.copy_to(self["path"])
            self.emit({"type": "completed", "metadata": attachment.metadata})
        except ibid.DittoError as error:
            is_deleted = error.code == ibid.ErrorCode.STORE_ATTACHMENT_NOT_FOUND
            self.emit({"type": "deleted"} if is_deleted else {"type": "failed", "code": error.code})

    async def op_describe(self) -> None:
        self.ditto.device_name = self["name"]
        self.ditto.presence.peer_metadata = self["metadata"]

    async def op_presence(self) -> None:
        def report(graph: ibid.PresenceGraph) -> None:
            self.emit(
                {"local": describe_peer(graph.local_peer), "remote": list(map(describe_peer, graph.remote_peers))}
            )

        cancellations[self.id] = self.ditto.presence.observe(report).cancel

    async def op_repeat(self) -> None:
        command = Command(self["command"])
        for _ in range(self["times"]):
            await (command.execute() if command["op"] == "execute" else command.op_observe_once())


def describe_peer(peer: ibid.Peer) -> object:
    return {
        "key": peer.peer_key,
        "name": peer.device_name,
        "metadata": peer.peer_metadata,
        "isConnectedToServer": peer.is_connected_to_ditto_server,
    }


def rows_of(result: ibid.QueryResult) -> dict[str, object]:
    return {"rows": to_notation(result.rows)}


def describe(result: ibid.QueryResult) -> object:
    texts = [item.json_string() for item in result]
    return {
        **rows_of(result),
        "json": texts,
        "ids": to_notation(result.mutated_document_ids),
        "commit": result.commit_id,
    }


def from_notation(value: object) -> object:
    if isinstance(value, list):
        return [from_notation(item) for item in value]
    if not isinstance(value, dict):
        return value
    if (name := next(iter(value), "")) in NOTATIONS:
        return NOTATIONS[name](value[name])
    return {key: from_notation(item) for key, item in value.items()}


def to_notation(value: object) -> object:
    match value:
        case int() if not isinstance(value, bool):
            return {"$int": str(value)}
        case float():
            return {"$float": struct.pack(">d", value).hex()}
        case bytes():
            return {"$bytes": value.hex()}
        case dict():
            return {key: to_notation(item) for key, item in value.items()}
        case list():
            return [to_notation(item) for item in value]
    return value


def spawn(work: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
    task = asyncio.create_task(work)
    tasks.add(task)
    task.add_done_callback(tasks.discard)
    return task


async def main() -> None:
    """The interpreter's exit closes the databases."""
    while line := await asyncio.to_thread(sys.stdin.buffer.readline):
        spawn(Command(json.loads(line)).answer())


if __name__ == "__main__":
    asyncio.run(main())
