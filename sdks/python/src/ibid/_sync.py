"""Subscriptions, and the switch for sync."""

import dataclasses
import functools
import weakref
from collections.abc import Callable
from typing import Any, Literal

import cbor2

from ._observer import Observer, Watch
from ._pending import Pending
from ._queue import Arguments, Queue, closed_error
from ._statement import encode_arguments

SubscriptionPriority = Literal["high", "normal", "low", "bulk"]


class SyncSubscription(Watch):
    """A request for documents, which lasts until it is cancelled. The documents that have arrived then stay."""

    def __init__(self, queue: Queue, query: str, arguments: bytes, priority: SubscriptionPriority) -> None:
        self.query_string = query
        self.query_arguments: dict[str, Any] = cbor2.loads(arguments)
        super().__init__(queue, "sync.subscribe", {"query": query, "args": arguments, "priority": priority})


@dataclasses.dataclass(frozen=True)
class ConnectionStatus:
    """Whether a configured address is connected, and otherwise why the last attempt has failed, if it has."""

    is_connected: bool
    failure: str | None


class Sync:
    """Decides whether this device syncs, and which documents it asks for."""

    def __init__(self, queue: Queue) -> None:
        self._queue = queue
        self._subscriptions: dict[SyncSubscription, None] = {}

    @property
    def is_active(self) -> bool:
        """Whether sync has been started."""
        return bool(self._queue.call("sync.isActive"))

    @property
    def subscriptions(self) -> list[SyncSubscription]:
        """The subscriptions that have not been cancelled."""
        return list(self._subscriptions)

    def start(self) -> None:
        """Opens the ports, and then connects in the background. With a server, this needs an expiration handler."""
        self._queue.call("sync.start")

    def stop(self) -> None:
        """Ends all connections. The database stays usable."""
        self._queue.call("sync.stop")

    def reconnect(self) -> None:
        """Ends every backoff and restarts discovery. Call it when the network has changed."""
        self._queue.call("sync.reconnect")

    def register_subscription(
        self, query: str, arguments: Arguments | None = None, *, priority: SubscriptionPriority = "normal"
    ) -> SyncSubscription:
        """Asks other peers for the documents that a query selects. They complete the more urgent requests first."""
        return SyncSubscription(self._queue, query, encode_arguments(arguments), priority)._list_in(self._subscriptions)

    def when_subscriptions_complete(self) -> Pending[None]:
        """Ends once this device has all that its subscriptions select of what its remote peers had at connection."""
        outcome: Pending[None] = Pending()
        _Arrival(self._queue, "sync.completion", {}, outcome)
        return outcome

    def when_synced(self, commit_id: int | None, *, peer_key: str | None = None) -> Pending[None]:
        """Ends once a server, or else the given peer, has stored the `commit_id` of a result. None is an error."""
        outcome: Pending[None] = Pending()
        _Arrival(self._queue, "sync.arrival", {"commit": commit_id, "peerKey": peer_key}, outcome)
        return outcome

    def observe_connection(
        self, callback: Callable[[ConnectionStatus], object] | None = None
    ) -> Observer[ConnectionStatus]:
        """Reports whether the server or another configured address is connected, and then each change."""

        def convert(state: bool | str) -> ConnectionStatus:
            return ConnectionStatus(state is True, state if isinstance(state, str) else None)

        return Observer(self._queue, "sync.connection", {}, convert, callback)


class _Arrival(Watch):
    """Ends when its outcome is collected, so that the timeouts of an offline device leave no watches behind."""

    def __init__(self, queue: Queue, method: str, arguments: Arguments, outcome: Pending[None]) -> None:
        self._outcome = weakref.ref(outcome, lambda _: self.cancel())
        self._waiters = outcome._listeners  # These keep a waiting task alive, which keeps the outcome.
        super().__init__(queue, method, arguments)
        outcome._stop = functools.partial(queue.cancel, self._id)

    def _on_event(self, event: Any) -> None:
        if event is True and (outcome := self._outcome()):
            outcome._settle(None)
            self.cancel()

    def _on_end(self, failure: Exception | None) -> None:
        if outcome := self._outcome():
            outcome._settle(None, failure or closed_error())
