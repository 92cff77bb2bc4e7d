"""Opening and closing a database."""

import functools
from collections.abc import Callable
from pathlib import Path
from typing import Any, Self

import cbor2

from ._auth import Authenticator
from ._callbacks import running_loop
from ._config import DittoConfig, checked
from ._device import DiskUsage, SmallPeerInfo
from ._errors import DittoError, ErrorCode
from ._native import library
from ._observer import KEEP_MANY, Observer
from ._pending import Pending
from ._presence import Presence
from ._properties import SnakeCaseProperties
from ._queue import Queue, after_closings, encode, ignore, process
from ._records import from_fields, to_fields
from ._store import Store
from ._sync import Sync
from ._transport import DittoTransportConfig, TransportCondition

_instances: dict[Ditto, None] = {}


class Ditto(SnakeCaseProperties):
    """An open database. It stays open until `close`, the end of its `with` block or the interpreter's exit."""

    def __init__(self, queue: Queue, config: DittoConfig, description: dict[str, Any]) -> None:
        """Apps call `open` instead."""
        self._queue = queue
        self.config = config
        self.absolute_persistence_directory = Path(description["directory"])
        self.store = Store(queue)
        self.sync = Sync(queue)
        self.auth = Authenticator(queue, self)
        self.presence = Presence(queue)
        self.small_peer_info = SmallPeerInfo(queue)
        self.disk_usage = DiskUsage(queue)
        _instances[self] = None
        queue._closed._on_done(lambda: _instances.pop(self))

    @staticmethod
    def open(config: DittoConfig | None = None) -> Opening:
        """Opens a database, and creates it if its folder is new. Use `with`, `async with` or `await` on the result."""
        return Opening(DittoConfig() if config is None else checked(config))

    @staticmethod
    def open_sync(config: DittoConfig | None = None) -> Ditto:
        """Opens a database, and blocks until it is open."""
        return Ditto.open(config).result()

    @staticmethod
    def instances() -> list[Ditto]:
        """Returns the open databases of this process, including those that no variable refers to."""
        return [ditto for ditto in _instances.copy() if not ditto.is_closed]

    @staticmethod
    def delete_store(config: DittoConfig) -> Pending[None]:
        """Deletes a closed database, if there is one. It needs no key, and fails if it finds undelivered work."""
        key = checked(config).encryption_key
        return process().send("database.delete", ignore, **config._location(), encryptionKey=key)

    @staticmethod
    def discard_store(config: DittoConfig) -> Pending[None]:
        """Deletes a closed database even with undelivered work, which is then lost."""
        return process().send("database.delete", ignore, **checked(config)._location(), discardsUndelivered=True)

    @staticmethod
    def change_encryption_key(config: DittoConfig, new_key: bytes) -> Pending[None]:
        """Encrypts a closed database with a new key. The configuration has its present key, if it has one."""
        keys = {"encryptionKey": checked(config).encryption_key, "newKey": new_key}
        return process().send("database.changeKey", ignore, **config._location(), **keys)

    @staticmethod
    def version() -> str:
        """Returns the version of the library."""
        return str(process().call("process.info")["version"])

    @staticmethod
    def default_root_directory() -> Path:
        """Returns the parent of relative folders. On Linux that is the working directory at the first call of Ibid."""
        return Path(process().call("process.info")["rootDirectory"])

    @staticmethod
    def set_heap_limit(size: int) -> None:
        """Limits the bytes of the library's heap, by default IBID_HEAP_MB or 512 MiB. It must be the first call."""
        library().set_heap_limit(size)

    @staticmethod
    def trim_memory() -> Pending[None]:
        """Empties the caches of all databases."""
        return process().send("process.trimMemory", ignore)

    @property
    def device_name(self) -> str:
        """The name that other peers see after the next start of sync."""
        return str(self._queue.call("device.get")["name"])

    @device_name.setter
    def device_name(self, name: str) -> None:
        self._queue.call("device.set", name=name)

    @property
    def transport_config(self) -> DittoTransportConfig:
        """A copy of the transport configuration. Assigning one takes effect at once, also while sync is active."""
        return from_fields(DittoTransportConfig, self._queue.call("transports.get"))

    @transport_config.setter
    def transport_config(self, config: DittoTransportConfig) -> None:
        if not isinstance(config, DittoTransportConfig):
            raise TypeError(f"The configuration is a {type(config).__name__}; assign a DittoTransportConfig")
        self._queue.call("transports.set", **to_fields(config))

    def update_transport_config(self, update: Callable[[DittoTransportConfig], object]) -> None:
        """Lets a function change a copy of the transport configuration, and then applies that."""
        config = self.transport_config
        update(config)
        self.transport_config = config

    def observe_transport_conditions(
        self, callback: Callable[[TransportCondition], object] | None = None
    ) -> Observer[TransportCondition]:
        """Reports the condition of each transport, and then each change."""
        convert = functools.partial(from_fields, TransportCondition)
        return Observer(self._queue, "transports.observe", {}, convert, callback, KEEP_MANY)

    def set_offline_only_license_token(self, token: str) -> None:
        """Accepts any token that is not blank, since Ibid needs no licence."""
        self._queue.call("device.setLicense", token=token)

    @property
    def is_closed(self) -> bool:
        """Whether `close` has been called."""
        return self._queue.is_closing

    def close(self) -> Pending[None]:
        """Ends the observers, rolls back open transactions, finishes the writes and unlocks the folder. Idempotent.

        Await it in a coroutine. Outside an event loop it blocks.
        """
        closing = self._queue.close()
        if running_loop() is None:
            closing.result()
        return closing

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close().result()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


def _with_remedy(error: Exception) -> Exception:
    """Explains the usual ways in which a program opens its folder twice."""
    if not isinstance(error, DittoError) or error.code != ErrorCode.STORE_PERSISTENCE_DIRECTORY_LOCKED:
        return error
    remedy = "If a web server reloads or has workers, open the database in its lifespan, not at the top of a module"
    if Ditto.instances():
        remedy = f"In a notebook, first run `for ditto in Ditto.instances(): ditto.close().result()`. {remedy}"
    return DittoError(error.code, f"{error.message}. {remedy}")


class Opening(Pending[Ditto]):
    """A database that is opening. A `with` or `async with` block waits for it, and closes it at its end."""

    def __init__(self, config: DittoConfig) -> None:
        super().__init__()
        self._is_received = False
        request = encode(config._options())
        self._queue = Queue(has_database=True)
        after_closings(lambda: self._start(config, request))

    def _start(self, config: DittoConfig, request: bytes) -> None:
        queue = self._queue
        try:
            reply = queue.start(queue.new_id(), "database.open", request, cbor2.loads)
        except DittoError as cancelled:
            self._settle(None, cancelled)
        else:
            reply._on_done(lambda: self._finish(config, reply))

    def _finish(self, config: DittoConfig, reply: Pending[Any]) -> None:
        try:
            self._settle(Ditto(self._queue, config, reply.result()))
        except Exception as error:
            self._queue.close()
            self._settle(None, _with_remedy(error.with_traceback(None)))

    def result(self, timeout: float | None = None) -> Ditto:
        """Blocks until the database is open."""
        ditto = super().result(timeout)
        self._is_received = True
        return ditto

    def cancel(self) -> None:
        """Closes the database in the background, unless the app has received it."""
        if not self._is_received:
            self._is_reported = True
            self._queue.close()

    def __enter__(self) -> Ditto:
        return self.result()

    def __exit__(self, *_: object) -> None:
        self._queue.close().result()

    async def __aenter__(self) -> Ditto:
        return await self

    async def __aexit__(self, *_: object) -> None:
        await self._queue.close()
