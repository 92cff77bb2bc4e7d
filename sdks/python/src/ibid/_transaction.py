"""Transactions, and the failures in them that no code has observed."""

import asyncio
import contextlib
import contextvars
import dataclasses
import enum
import math
import re
from collections.abc import Callable, Generator, Iterator
from typing import Any

from ._callbacks import running_loop
from ._errors import DittoError, ErrorCode
from ._pending import Pending
from ._queue import Arguments, Queue, encode
from ._result import Commit, QueryResult, result_of
from ._statement import encode_arguments

# The read-write transactions whose blocks the running code is in, or was in when its task was created.
_writers: contextvars.ContextVar[tuple[Transaction, ...]] = contextvars.ContextVar("ibid_writers", default=())

# The read-write transactions that cannot end unless their event loop runs, in the order in which they get the lock.
_loops: dict[TransactionScope, asyncio.AbstractEventLoop] = {}

# The start of a statement that waits for the write lock, after any comments.
_GAP = r"(?:\s|--[^\n]*(?:\n|\Z)|/\*(?:(?!\*/).)*\*/)*"
_WRITE = re.compile(rf"{_GAP}(?:PROFILE{_GAP})?(?:INSERT|UPDATE|DELETE|EVICT|TOMBSTONE|CREATE|DROP)\b", re.I | re.S)


def is_nested(queue: Queue) -> bool:
    """Returns whether the caller is in the block of an open read-write transaction of this database."""
    writers = _writers.get()
    return bool(writers) and any(writer._queue is queue and writer._is_open for writer in writers)


def would_stall_writer(queue: Queue) -> bool:
    """Returns whether a blocking call would stop the event loop of another task's read-write transaction.

    Such a call counts as nested. The library rejects a nested write only once the transaction has the lock, so this
    function waits for that.
    """
    if not _loops or is_nested(queue):
        return False
    for scope, loop in _loops.copy().items():
        if scope._queue is queue and loop is running_loop():
            assert scope._begin is not None
            scope._begin._block(math.inf)
            return True
    return False


def guard_against_deadlock(queue: Queue, query: str, statement: Pending[Any]) -> None:
    """Makes `result` fail if it would stop the event loop of a transaction that the statement waits for.

    A write waits for the transactions that have begun before it, and any later statement waits for that write.
    """
    earlier = [scope for scope in _loops.copy() if scope._queue is queue]
    if earlier and _WRITE.match(query):
        for scope in earlier:
            scope._delays_statements = True
    awaited = [scope for scope in earlier if scope._delays_statements]

    def reject() -> None:
        if (loop := running_loop()) and any(_loops.get(scope) is loop for scope in awaited):
            raise DittoError(
                ErrorCode.QUERY_EXECUTION,
                "result() would block an event loop on which another task has a transaction; use `await`. "
                "The statement still runs after that transaction",
            )

    if awaited:
        statement._reject_deadlock = reject


def result_beside_writer[T](call: Pending[T]) -> T:
    """Blocks for a call that `would_stall_writer`, and adds the remedy to its rejection."""
    try:
        return call.result()
    except DittoError as error:
        if error.code != ErrorCode.QUERY_EXECUTION:
            raise
        remedy = "This call blocks an event loop on which another task has a transaction; use `await` or `async with`"
        raise DittoError(error.code, f"{remedy}. {error.message}") from None


class TransactionCompletionAction(enum.Enum):
    """A value with which the function of `Store.transaction` can decide its end. Any other value commits."""

    COMMIT = "commit"
    ROLLBACK = "rollback"


@dataclasses.dataclass(frozen=True)
class TransactionInfo:
    """The id and the options of a transaction."""

    id: str
    hint: str | None
    is_read_only: bool


class Transaction:
    """Runs statements that see each other's writes, and take effect together or not at all."""

    def __init__(
        self, queue: Queue, number: int, hint: str | None, is_read_only: bool, on_end: Callable[[], None]
    ) -> None:
        self.info = TransactionInfo(f"{number:x}", hint, is_read_only)
        self._queue = queue
        self._number = number
        self._on_end = on_end
        self._is_open = True
        self._commit = Commit()
        self._retained: list[object] = []
        self._unconfirmed: dict[Pending[QueryResult], None] = {}  # The statements that run or have failed, in order.

    @property
    def commit_id(self) -> int | None:
        """The commit for `Sync.when_synced`, once the transaction has committed."""
        return self._commit.id

    def execute(self, query: str, arguments: Arguments | None = None) -> Pending[QueryResult]:
        """Starts a statement. One that fails changes nothing. If no code receives its error, the commit fails too."""
        if not self._is_open:
            raise DittoError(ErrorCode.QUERY_EXECUTION, "The transaction has ended; run its statements in its block")
        fields = {"transaction": self._number, "query": query, "args": encode_arguments(arguments, self._retained)}
        statement = self._queue.start(
            self._queue.new_id(), "transaction.execute", encode(fields), lambda reply: result_of(reply, self._commit)
        )
        statement._is_reported = True  # by the library

        def confirm() -> None:
            if statement._error is None:
                del self._unconfirmed[statement]

        self._unconfirmed[statement] = None
        statement._on_done(confirm)
        return statement

    def execute_sync(self, query: str, arguments: Arguments | None = None) -> QueryResult:
        """Runs a statement, and blocks until it ends."""
        return self.execute(query, arguments).result()

    def rollback(self) -> None:
        """Discards the writes, and ends the transaction. It does nothing after the end."""
        if self._is_open:
            self._abort()

    def _abort(self) -> None:
        self._is_open = False
        self._on_end()
        self._queue.post("transaction.rollback", transaction=self._number)
        self._retained.clear()

    def _steps_of_commit(self) -> Iterator[Pending[Any]]:
        """Yields the calls for which a commit waits. The caller aborts if one of them fails."""
        if self._is_open:
            self._is_open = False
            yield from (statement for statement in self._unconfirmed.copy() if not statement._is_observed)
            self._on_end()
            yield self._queue.send("transaction.commit", self._on_committed, transaction=self._number)

    def _on_committed(self, reply: dict[str, int]) -> None:
        self._commit.id = reply.get("commit")
        self._retained.clear()


class TransactionScope:
    """Begins a transaction for one `with` or `async with` block. Its end commits, and an exception rolls back."""

    def __init__(self, queue: Queue, hint: str | None, is_read_only: bool) -> None:
        self._queue = queue
        self._hint = hint
        self._is_read_only = is_read_only
        self._begin: Pending[Transaction] | None = None
        self._delays_statements = False  # whether a write has been sent that waits for this transaction

    def __enter__(self) -> Transaction:
        stalls = would_stall_writer(self._queue)
        begin = self._start(nested=stalls or is_nested(self._queue), is_blocking=True)
        with self._aborting_on_failure(begin):
            return _enter(result_beside_writer(begin) if stalls else begin.result())

    async def __aenter__(self) -> Transaction:
        begin = self._start(nested=is_nested(self._queue), is_blocking=False)
        with self._aborting_on_failure(begin):
            return _enter(await begin)

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        assert self._begin is not None
        with self._aborting_on_failure(self._begin):
            for step in _leave(self._begin.result(), failure):
                step.result()

    async def __aexit__(self, failure: type[BaseException] | None, *_: object) -> None:
        assert self._begin is not None
        with self._aborting_on_failure(self._begin):
            for step in _leave(self._begin.result(), failure):
                await step

    def _start(self, *, nested: bool, is_blocking: bool) -> Pending[Transaction]:
        if self._begin is not None:
            raise DittoError(ErrorCode.QUERY_EXECUTION, "The transaction has been used; call store.transaction() again")
        self._begin = self._queue.send(
            "transaction.begin",
            lambda number: Transaction(self._queue, number, self._hint, self._is_read_only, self._release_loop),
            isReadOnly=self._is_read_only,
            hint=self._hint,
            isNested=nested,
            isAwaited=nested and is_blocking,
        )
        if not self._is_read_only and (loop := running_loop()):
            _loops[self] = loop
        return self._begin

    def _release_loop(self) -> None:
        _loops.pop(self, None)

    @contextlib.contextmanager
    def _aborting_on_failure(self, begin: Pending[Transaction]) -> Generator[None]:
        """Rolls back after an error, a cancellation or Ctrl-C, also if the transaction gets its lock only later."""

        def abort() -> None:
            if begin._error is None:
                begin.result()._abort()

        try:
            yield
        except BaseException:
            self._release_loop()
            begin._is_reported = True
            begin._on_done(abort)
            raise


def _enter(transaction: Transaction) -> Transaction:
    if not transaction.info.is_read_only:
        _writers.set((*_open_writers(), transaction))
    return transaction


def _leave(transaction: Transaction, failure: type[BaseException] | None) -> Iterator[Pending[Any]]:
    _writers.set(tuple(writer for writer in _open_writers() if writer is not transaction))
    if failure is not None:
        transaction.rollback()
    return transaction._steps_of_commit()


def _open_writers() -> Iterator[Transaction]:
    return (writer for writer in _writers.get() if writer._is_open)
