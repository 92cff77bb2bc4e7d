"""The watches of the library, as the app sees them."""

import threading
from collections import deque
from collections.abc import AsyncGenerator, Callable, Generator
from typing import Any, Self

import cbor2

from . import _native
from ._callbacks import CallbackRunner
from ._errors import DittoError, ErrorCode
from ._pending import Pending, log
from ._queue import Arguments, Queue, error_of

# The numbers of unread events that an observer keeps. A further event replaces the oldest.
KEEP_LATEST = 1
KEEP_MANY = 1024


class Watch:
    """Lasts until it is cancelled, its `with` block ends or the database closes, even if the app drops it."""

    def __init__(self, queue: Queue, method: str, arguments: Arguments) -> None:
        """Events may arrive before this returns, so a subclass calls it last."""
        self._queue = queue
        self._method = method
        self._id = queue.new_id()
        self._ended: Pending[Exception | None] = Pending()
        queue.watch(self._id, method, arguments, self._receive)

    @property
    def is_cancelled(self) -> bool:
        """Whether it has ended, for any reason."""
        return self._ended.done() or self._queue.is_closing

    def cancel(self) -> None:
        """Ends it, without waiting for a callback that is running. Idempotent."""
        if not _native.is_forked:
            self._end(None)

    def close(self) -> None:
        """The same as `cancel`."""
        self.cancel()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.cancel()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        self.cancel()

    def _list_in(self, active: dict[Self, None]) -> Self:
        active[self] = None
        self._ended._on_done(lambda: active.pop(self))
        return self

    def _receive(self, status: int, body: bytes) -> None:
        if status != _native.EVENT:
            self._end(None if self._queue.is_closing else error_of(status, body))
            return
        try:
            self._on_event(cbor2.loads(body))
        except Exception as error:
            self._end(error)

    def _end(self, failure: Exception | None) -> None:
        self._queue.cancel(self._id)
        if not self._ended.done():
            self._ended._settle(failure)
            self._on_end(failure)

    def _on_event(self, event: Any) -> None:
        """Takes an event on the dispatcher. An exception ends the watch."""

    def _on_end(self, failure: Exception | None) -> None:
        if failure is not None:
            log.error("%s has ended with a failure: %s", self._method, failure)


class Observer[T](Watch):
    """Passes a state and then each change to a callback, one call at a time.

    Without a callback, read it in one `for` or `async for` loop. Leaving that loop cancels the observer.
    """

    def __init__(
        self,
        queue: Queue,
        method: str,
        arguments: Arguments,
        convert: Callable[[Any], T | Exception],
        callback: Callable[[T], object] | None,
        capacity: int = KEEP_LATEST,
    ) -> None:
        self._convert = convert
        self._callback = callback
        self._runner = None if callback is None else CallbackRunner(method, callback)
        self._unread: deque[T | Exception] = deque(maxlen=capacity)
        self._reader = threading.Lock()  # Held by the loop or the callback that takes the events. Nobody waits for it.
        self._wakeup: Pending[None] = Pending()
        super().__init__(queue, method, arguments)

    def __iter__(self) -> Generator[T]:
        self._claim()
        with self:
            while (wakeup := self._next_wakeup()) is not None:
                if self._unread:
                    yield self._take()
                    self._on_consumed()
                else:
                    wakeup.result()

    async def __aiter__(self) -> AsyncGenerator[T]:
        self._claim()
        with self:
            while (wakeup := self._next_wakeup()) is not None:
                if self._unread:
                    yield self._take()
                    self._on_consumed()
                else:
                    await wakeup

    def _claim(self) -> None:
        if self._callback is not None or not self._reader.acquire(blocking=False):
            message = "The observer has a callback or a loop already; start another observer"
            raise DittoError(ErrorCode.VALIDATION_INVALID, message)

    def _next_wakeup(self) -> Pending[None] | None:
        """Returns what the next event or the end settles, or None after the end. Raises the watch's failure."""
        self._wakeup = Pending()
        if not self.is_cancelled:
            return self._wakeup
        if self._ended.done() and (failure := self._ended.result()) is not None:
            raise failure
        return None

    def _take(self) -> T:
        event = self._unread.popleft()
        if isinstance(event, Exception):
            raise event
        return event

    def _on_event(self, event: Any) -> None:
        self._unread.append(self._convert(event))
        self._wake()

    def _on_end(self, failure: Exception | None) -> None:
        super()._on_end(failure)
        self._wake()

    def _on_consumed(self) -> None:
        """Runs when the app has finished with an event."""

    def _wake(self) -> None:
        if self._runner is None:
            if not (wakeup := self._wakeup).done():
                wakeup._settle(None)
        elif self._unread and not self.is_cancelled and self._reader.acquire(blocking=False):
            self._runner.run(self._call_back, self._after_callback)

    def _call_back(self) -> object:
        assert self._callback is not None
        return self._callback(self._take()) if self._unread and not self.is_cancelled else None

    def _after_callback(self, _: object) -> None:
        self._on_consumed()
        self._reader.release()
        self._wake()


class Questions(Watch):
    """A watch through which the library asks the app. A handler that hangs does not delay the next question."""

    def __init__(
        self,
        queue: Queue,
        method: str,
        handler: object,
        ask: Callable[[Any], object],
        answer: Callable[[Any, object], None],
    ) -> None:
        self._runner = CallbackRunner(method, handler, may_block=True)
        self._ask = ask
        self._answer = answer
        super().__init__(queue, method, {})

    def _on_event(self, event: Any) -> None:
        self._runner.run(lambda: self._ask(event), lambda outcome: self._answer(event, outcome))
