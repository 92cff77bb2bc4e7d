"""Statements, transactions, observers and attachments."""

import functools
import inspect
import os
from collections.abc import Awaitable, Callable, Coroutine, Mapping
from pathlib import Path
from typing import Any, overload

from ._attachment import Attachment, Fetch, FetchProgress, Pin
from ._callbacks import running_loop
from ._pending import Pending
from ._queue import Arguments, Queue
from ._result import QueryResult, result_of
from ._statement import encode_arguments, encode_statement
from ._store_observer import ErrorCallback, QueryStream, SignalledObserver, StoreObserver
from ._transaction import (
    Transaction,
    TransactionCompletionAction,
    TransactionScope,
    guard_against_deadlock,
    is_nested,
    result_beside_writer,
    would_stall_writer,
)


class Store:
    """The documents and attachments on this device. Any thread and any event loop may use it."""

    def __init__(self, queue: Queue) -> None:
        self._queue = queue
        self._observers: dict[StoreObserver, None] = {}
        self._unfinished: set[Pending[QueryResult]] = set()  # from `execute`, which no later statement may overtake

    @property
    def observers(self) -> list[StoreObserver]:
        """The observers that have not ended."""
        return list(self._observers)

    def execute(self, query: str, arguments: Arguments | None = None) -> Pending[QueryResult]:
        """Starts a DQL statement. A write is durable once it ends.

        Statements take effect in the order of their calls, even if they are not awaited.
        """
        nested = is_nested(self._queue)
        statement = self._start(query, arguments, nested=nested, is_blocking=False)
        if not statement.done():
            if not nested:
                guard_against_deadlock(self._queue, query, statement)
            self._unfinished.add(statement)
            statement._on_done(functools.partial(self._unfinished.remove, statement))
        return statement

    def execute_sync(self, query: str, arguments: Arguments | None = None) -> QueryResult:
        """Runs a DQL statement, and blocks until it ends. Ctrl-C stops it, unless its commit has begun."""
        if would_stall_writer(self._queue):
            return result_beside_writer(self._start(query, arguments, nested=True, is_blocking=True))
        return self._start(query, arguments, nested=is_nested(self._queue), is_blocking=True).result()

    def _start(
        self, query: str, arguments: Arguments | None, *, nested: bool, is_blocking: bool
    ) -> Pending[QueryResult]:
        queue = self._queue
        retained: list[object] = []
        is_awaited = is_blocking and (nested or not self._unfinished)
        request = encode_statement(query, encode_arguments(arguments, retained), nested, is_awaited)
        call_id = queue.new_id()
        statement = queue.start(call_id, "store.execute", request, result_of)
        statement._is_reported = True  # by the library
        if retained:
            # A cancelled write may still run, so one with attachments keeps them until its reply.
            statement._on_done(retained.clear)
        elif not statement._outcomes:
            statement._stop = functools.partial(queue.cancel, call_id)
        return statement

    @overload
    def transaction(self, *, is_read_only: bool = False, hint: str | None = None) -> TransactionScope: ...

    @overload
    def transaction[T](
        self, function: Callable[[Transaction], Awaitable[T]], *, is_read_only: bool = False, hint: str | None = None
    ) -> Coroutine[Any, Any, T]: ...

    def transaction[T](
        self,
        function: Callable[[Transaction], Awaitable[T]] | None = None,
        *,
        is_read_only: bool = False,
        hint: str | None = None,
    ) -> TransactionScope | Coroutine[Any, Any, T]:
        """Returns a transaction for `with` or `async with`, or a coroutine that runs an async function in one.

        Other writes wait for it unless it is read-only. So a write through this store for which the block waits fails
        with `query/execution`. `hint` names a slow transaction in the log.
        """
        if function is not None and running_loop() is None and not inspect.iscoroutinefunction(function):
            raise TypeError(
                "The function must be async. Without asyncio, use `with store.transaction() as transaction`"
            )
        scope = TransactionScope(self._queue, hint, is_read_only)
        return scope if function is None else _run_in(scope, function)

    def observe(self, query: str, arguments: Arguments | None = None) -> QueryStream:
        """Returns the result of a query and a new one after each change, for `for` and `async for`."""
        cbor = encode_arguments(arguments)
        return QueryStream(lambda: StoreObserver(self._queue, query, cbor, None, None)._list_in(self._observers))

    def register_observer(
        self,
        query: str,
        callback: Callable[[QueryResult], object],
        arguments: Arguments | None = None,
        *,
        on_error: ErrorCallback | None = None,
    ) -> StoreObserver:
        """Passes the result of a query to a plain or async function, and a new one after each change.

        The callback runs on the event loop that is running now, or without one on a thread. The next result comes
        when it has finished. A failure of the query goes to `on_error`, or else to the logger `ibid`.
        """
        _require_function(callback)
        observer = StoreObserver(self._queue, query, encode_arguments(arguments), callback, on_error)
        return observer._list_in(self._observers)

    def register_observer_with_signal_next(
        self,
        query: str,
        callback: Callable[[QueryResult, Callable[[], None]], object],
        arguments: Arguments | None = None,
        *,
        on_error: ErrorCallback | None = None,
    ) -> StoreObserver:
        """Observes as `register_observer` does, but the next result comes only after a call of the second argument."""
        _require_function(callback)
        observer: StoreObserver = SignalledObserver(self._queue, query, encode_arguments(arguments), callback, on_error)
        return observer._list_in(self._observers)

    def new_attachment(
        self, source: str | os.PathLike[str] | bytes | bytearray | memoryview, metadata: Mapping[str, str] | None = None
    ) -> Pending[Attachment]:
        """Stores the data of an attachment, from the path of a file or from bytes."""
        pin = Pin(self._queue)
        data = {"path": Path(source).absolute()} if isinstance(source, (str, os.PathLike)) else {"bytes": source}
        create = functools.partial(Attachment, pin)
        return self._queue.send("attachments.create", create, handle=pin.handle, metadata=metadata, **data)

    def fetch_attachment(
        self, token: Mapping[str, object], on_progress: Callable[[FetchProgress], object] | None = None
    ) -> Pending[Attachment]:
        """Gets the data for a token of a row, from this device or from other peers, however long that takes.

        It fails with `store/attachment-not-found` if no document has the token. A later fetch resumes a cancelled one.
        """
        outcome: Pending[Attachment] = Pending()
        Fetch(self._queue, token, on_progress, outcome)
        return outcome


def _require_function(callback: object) -> None:
    if not callable(callback):
        raise TypeError("An observer takes the query, then the callback, and then the query's arguments")


async def _run_in[T](scope: TransactionScope, function: Callable[[Transaction], Awaitable[T]]) -> T:
    async with scope as transaction:
        value = await function(transaction)
        if value is TransactionCompletionAction.ROLLBACK:
            transaction.rollback()
        return value
