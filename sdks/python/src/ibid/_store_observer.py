"""Live queries."""

from collections.abc import AsyncGenerator, Callable, Generator
from typing import Any, Self

import cbor2

from ._errors import DittoError
from ._observer import KEEP_MANY, Observer
from ._queue import Queue, ignore
from ._result import QueryResult, QueryResultItem, split_rows
from ._transaction import is_nested

ErrorCallback = Callable[[DittoError], object]


class StoreObserver(Observer[QueryResult]):
    """Passes the result of a query to a callback, and a new one after each change."""

    def __init__(
        self,
        queue: Queue,
        query: str,
        arguments: bytes,
        callback: Callable[[QueryResult], object] | None,
        on_error: ErrorCallback | None,
    ) -> None:
        self.query_string = query
        self.query_arguments: dict[str, Any] = cbor2.loads(arguments)
        self._on_error = on_error
        self._items: list[QueryResultItem] = []
        self._owes_signal = False  # Whether the app has a result, after which the library holds back the next one.
        request = {"query": query, "args": arguments, "isNested": is_nested(queue)}
        super().__init__(queue, "store.observe", request, self._apply, callback, KEEP_MANY)

    def _apply(self, patch: dict[str, Any]) -> QueryResult | DittoError:
        if error := patch.get("error"):
            return DittoError(error["code"], error["message"])
        source = self._items[: patch["base"]] + split_rows(patch.get("rows", b""))
        self._items = []
        for start, length in zip(patch["runs"][::2], patch["runs"][1::2], strict=True):
            self._items += source[start : start + length]
        return QueryResult(self._items.copy())

    def _take(self) -> QueryResult:
        result = super()._take()
        self._owes_signal = True
        return result

    def _call_back(self) -> object:
        if self._on_error and self._unread and isinstance(error := self._unread[0], DittoError):
            self._unread.popleft()
            return None if self.is_cancelled else self._on_error(error)
        return super()._call_back()

    def _on_consumed(self) -> None:
        self._signal_next()

    def _signal_next(self) -> None:
        if self._owes_signal and not self.is_cancelled:
            self._owes_signal = False
            self._queue.post("store.next", observer=self._id)

    def _on_end(self, failure: Exception | None) -> None:
        super()._on_end(failure)
        if isinstance(failure, DittoError) and self._runner and (on_error := self._on_error):
            self._runner.run(lambda: on_error(failure), ignore)


class SignalledObserver(StoreObserver):
    """Leaves it to the callback to ask for the next result."""

    def __init__(
        self,
        queue: Queue,
        query: str,
        arguments: bytes,
        callback: Callable[[QueryResult, Callable[[], None]], object],
        on_error: ErrorCallback | None,
    ) -> None:
        super().__init__(queue, query, arguments, lambda result: callback(result, self._signal_next), on_error)

    def _on_consumed(self) -> None:
        pass


class QueryStream:
    """The results of a query, for `for` and `async for`. Each loop begins with the present result.

    A slow loop skips to the newest result. A loop raises the query's failure, and ends when the database closes.
    """

    def __init__(self, start: Callable[[], StoreObserver]) -> None:
        self._start = start
        self._observers: dict[StoreObserver, None] = {}
        self._is_cancelled = False

    def cancel(self) -> None:
        """Ends all loops, from any thread, as does the end of a `with` block."""
        self._is_cancelled = True
        for observer in self._observers.copy():
            observer.cancel()

    def __iter__(self) -> Generator[QueryResult]:
        yield from self._observe()

    async def __aiter__(self) -> AsyncGenerator[QueryResult]:
        with self._observe() as observer:
            async for result in observer:
                yield result

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.cancel()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        self.cancel()

    def _observe(self) -> StoreObserver:
        observer = self._start()._list_in(self._observers)
        if self._is_cancelled:
            observer.cancel()
        return observer
