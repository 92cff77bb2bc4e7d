"""The outcome of a call, for code with and without asyncio."""

import asyncio
import concurrent.futures
import contextlib
import itertools
import logging
import math
import threading
import time
from collections.abc import Callable, Coroutine, Generator
from typing import TYPE_CHECKING, Any

from ._native import reject_fork

log = logging.getLogger("ibid")

# A lock does not notice Ctrl-C on Windows, or if another thread receives the signal.
_SIGNAL_CHECK_SECONDS = 0.2

# A task that awaits only finished calls, such as reads by id, still lets other tasks run after this many.
_AWAITS_PER_YIELD = 64
_finished_awaits = itertools.count(1)


class Pending[T](Coroutine[Any, Any, T]):
    """A call that has started. Await it, or block with `result()`.

    It runs even if nobody waits. asyncio accepts it wherever it accepts a coroutine. Thread-safe.
    """

    # Whether the failure has been raised, or something else reports it. Otherwise it is logged at the collection.
    _is_raised = False
    _is_reported = False

    # Stops the work, and returns whether no outcome will come. Without it, a cancellation only ends the waiting.
    _stop: Callable[[], bool] | None = None

    # Raises an error if blocking would keep the call from ending.
    _reject_deadlock: Callable[[], None] | None = None

    # These are set if a task has this object as its coroutine.
    _steps: Generator[Any, None, T] | None = None
    _task: asyncio.Task[Any] | None = None

    def __init__(self) -> None:
        # Finalizers and signal handlers start calls too, so these lists rely on atomic operations instead of a lock.
        self._outcomes: list[tuple[Any, BaseException | None]] = []  # Only the first counts.
        self._listeners: list[Callable[[], object]] = []

    def done(self) -> bool:
        """Returns whether the call has ended."""
        return bool(self._outcomes)

    def result(self, timeout: float | None = None) -> T:
        """Blocks until the call ends, and returns its value or raises its error. Ctrl-C cancels the call.

        After `timeout` seconds this raises TimeoutError, and the call continues.
        """
        if not self._outcomes and not self._block(math.inf if timeout is None else timeout):
            raise TimeoutError(f"The call has not ended within {timeout} seconds")
        value: T
        value, error = self._outcomes[0]
        if error is not None:
            self._is_raised = True
            raise error
        return value

    def cancel(self) -> None:
        """Stops a read, a fetch or a wait. A write may still take effect."""
        if not self._outcomes and self._stop is not None and self._stop():
            self._is_reported = True
            self._settle(None, concurrent.futures.CancelledError())

    def __await__(self) -> Generator[Any, None, T]:
        try:
            if not self._outcomes:
                yield from self._suspend()
            elif next(_finished_awaits) % _AWAITS_PER_YIELD == 0:
                yield
        except asyncio.CancelledError:
            self.cancel()
            raise
        if isinstance(self._error, concurrent.futures.CancelledError):
            raise asyncio.CancelledError
        return self.result()

    def send(self, value: None, /) -> Any:
        """Lets a task of asyncio drive this object as a coroutine, as do `throw` and `close`."""
        if self._steps is None:
            self._steps = self.__await__()
            self._task = asyncio.current_task()
        return self._steps.send(value)

    def throw(self, error: Any, /, *details: Any) -> Any:
        self.cancel()
        return (self._steps or self.__await__()).throw(error, *details)

    def close(self) -> None:
        if self._steps is not None:
            self._steps.close()

    def __repr__(self) -> str:
        return f"<Pending call that {'has ended' if self._outcomes else 'is running'}; await it, or call result()>"

    if not TYPE_CHECKING:  # A type checker would then accept every name.

        def __getattr__(self, name: str) -> object:
            raise AttributeError(f"A pending call has no attribute {name!r}; await it, or call result()")

    def __del__(self) -> None:
        if not self._is_reported and not self._is_raised and self._error is not None:
            log.warning("A call has failed, and no code has awaited it: %s", self._error)

    @property
    def _is_observed(self) -> bool:
        """Whether the app has received the failure. Only a private flag shows that a task's exception is unread."""
        return self._is_raised and not getattr(self._task, "_log_traceback", False)

    @property
    def _error(self) -> BaseException | None:
        return self._outcomes[0][1] if self._outcomes else None

    def _settle(self, value: T | None, error: BaseException | None = None) -> None:
        self._outcomes.append((value, error))
        if self._listeners:
            self._notify()

    def _on_done(self, listener: Callable[[], object]) -> None:
        """Calls a listener once, on any thread. It must neither block nor fail."""
        self._listeners.append(listener)
        if self._outcomes:
            self._notify()

    def _notify(self) -> None:
        while self._listeners:
            try:
                listener = self._listeners.pop(0)
            except IndexError:  # Another thread has taken the last one.
                return
            listener()

    def _remove(self, listener: Callable[[], object]) -> None:
        with contextlib.suppress(ValueError):  # It has been called.
            self._listeners.remove(listener)

    def _block(self, seconds: float) -> bool:
        reject_fork()
        if self._reject_deadlock is not None:
            self._reject_deadlock()
        deadline = time.monotonic() + seconds
        gate = threading.Lock()
        gate.acquire()
        try:
            self._on_done(gate.release)
            while not self._outcomes and (left := deadline - time.monotonic()) > 0:
                gate.acquire(timeout=min(left, _SIGNAL_CHECK_SECONDS))
        except BaseException:
            self.cancel()
            raise
        finally:
            self._remove(gate.release)
        return self.done()

    def _suspend(self) -> Generator[Any]:
        reject_fork()
        loop = asyncio.get_running_loop()
        gate = asyncio.Event()

        def wake() -> None:
            with contextlib.suppress(RuntimeError):  # The loop has closed, so nobody waits.
                loop.call_soon_threadsafe(gate.set)

        self._on_done(wake)
        try:
            yield from gate.wait().__await__()
        finally:
            self._remove(wake)


def finished[T](value: T) -> Pending[T]:
    pending: Pending[T] = Pending()
    pending._settle(value)
    return pending


def run_on_thread[T](work: Callable[[], T], pending: Pending[T]) -> None:
    """Settles a call with the outcome of blocking work."""

    def run() -> None:
        try:
            pending._settle(work())
        except Exception as error:
            pending._settle(None, error)

    threading.Thread(target=run, name="ibid-work", daemon=True).start()
