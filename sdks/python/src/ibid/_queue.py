"""A queue of the library, and the thread that dispatches its messages."""

import atexit
import functools
import itertools
import threading
from collections.abc import Callable, Mapping
from typing import Any

import cbor2

from . import _native
from ._callbacks import join_callbacks
from ._errors import DittoError, ErrorCode
from ._pending import Pending, finished, log
from ._values import Encoder

Arguments = Mapping[str, object]
Receiver = Callable[[int, bytes], None]
"""Takes the status and the bytes of a message. It neither blocks nor runs the app's code."""

_CALLBACK_GRACE_SECONDS = 1
_MAX_WARNINGS = 1000
_warnings: set[str] = set()
_open_queues: set[Queue] = set()


def ignore(_: object) -> None:
    """Converts a reply that has no content."""


def error_of(status: int, body: bytes) -> DittoError:
    if status == _native.CLOSED:
        return closed_error()
    fields = cbor2.loads(body)
    return DittoError(fields["code"], fields["message"])


def closed_error() -> DittoError:
    return DittoError(ErrorCode.STORE_CLOSED, "The database is closed; open it again with Ditto.open")


def encode(value: object, code: str = ErrorCode.VALIDATION_INVALID, retained: list[object] | None = None) -> bytes:
    """Returns a value's CBOR, logs each of its warnings once, and adds the pins of its attachments to `retained`."""
    encoder = Encoder()
    cbor = encoder.encode(value, code)
    if retained is not None:
        retained += encoder.retained
    for warning in encoder.warnings:
        if warning not in _warnings and len(_warnings) < _MAX_WARNINGS:
            _warnings.add(warning)
            process().call("log.write", level="Warning", message=warning)
    return cbor


class Queue:
    """One client of the library. It stays open until `close` or the interpreter's exit. Thread-safe without locks."""

    def __init__(self, *, has_database: bool = False) -> None:
        self.has_database = has_database
        self._library = _native.library()
        self._handle = self._library.open_queue()
        self._receivers: dict[int, Receiver] = {}  # Whoever removes a receiver gives it its last message.
        self._closed: Pending[None] = Pending()
        self._close_error: DittoError | None = None
        self._closes = itertools.count()
        self.is_closing = False
        self.new_id = itertools.count(1).__next__
        self._dispatcher = threading.Thread(target=self._dispatch, name="ibid-dispatcher", daemon=True)
        try:
            self._dispatcher.start()
        except BaseException:
            self._library.close_queue(self._handle)
            raise
        _open_queues.add(self)

    def call(self, method: str, /, **arguments: object) -> Any:
        """Makes a request on this thread. Ctrl-C cannot interrupt it, so it must not wait for a lock or a peer."""
        self._check_open()
        status, body = self._library.call(self._handle, method, encode(arguments))
        if status != _native.REPLY:
            raise error_of(status, body)
        return cbor2.loads(body)

    def send[T](self, method: str, convert: Callable[[Any], T], /, **arguments: object) -> Pending[T]:
        """Starts a request that always runs to its end."""
        return self.start(self.new_id(), method, encode(arguments), lambda body: convert(cbor2.loads(body)))

    def post(self, method: str, /, **arguments: object) -> None:
        """Starts a request that a closed database does not need. Any other failure is logged."""

        def receive(status: int, body: bytes) -> None:
            if status == _native.ERROR and not self.is_closing:
                log.error("%s has failed: %s", method, error_of(status, body))

        if not self.is_closing and not _native.is_forked:
            self._submit(self.new_id(), method, encode(arguments), receive)

    def start[T](self, call_id: int, method: str, request: bytes, convert: Callable[[bytes], T]) -> Pending[T]:
        """Starts an encoded request. `convert` receives the bytes of the reply, on any thread."""
        self._check_open()
        pending: Pending[T] = Pending()

        def receive(status: int, body: bytes) -> None:
            if status != _native.REPLY:
                pending._settle(None, error_of(status, body))
                return
            try:
                pending._settle(convert(body))
            except Exception as error:
                pending._settle(None, error.with_traceback(None))

        self._submit(call_id, method, request, receive)
        return pending

    def watch(self, call_id: int, method: str, arguments: Arguments, receiver: Receiver) -> None:
        """Starts a watch, or raises the error in its arguments."""
        self._check_open()
        request = encode(arguments)
        self._receivers[call_id] = receiver
        try:
            status, body = self._library.watch(self._handle, call_id, method, request)
            if status != _native.PENDING:
                raise error_of(status, body)
        except BaseException:
            self.cancel(call_id)
            raise

    def cancel(self, call_id: int) -> bool:
        """Ends a call without a last message. Returns False if it has ended already."""
        if self._receivers.pop(call_id, None) is None:
            return False
        self._library.cancel(self._handle, call_id)
        return True

    def close(self) -> Pending[None]:
        """Closes the database, if there is one, and then the queue. Idempotent."""
        if _native.is_forked:
            return finished(None)
        self.is_closing = True

        def receive(status: int, body: bytes) -> None:
            if status == _native.ERROR and (error := error_of(status, body)).code != ErrorCode.STORE_CLOSED:
                self._close_error = error
            self._library.close_queue(self._handle)

        if next(self._closes) == 0:
            self._submit(self.new_id(), "database.close", b"", receive)
        closing: Pending[None] = Pending()
        self._closed._on_done(lambda: closing._settle(None, self._close_error))
        return closing

    def _check_open(self) -> None:
        if self.is_closing or _native.is_forked:
            _native.reject_fork()
            raise closed_error()

    def _submit(self, call_id: int, method: str, request: bytes, receiver: Receiver) -> None:
        self._receivers[call_id] = receiver
        status, body = self._library.send(self._handle, call_id, method, request)
        if status != _native.PENDING and self._receivers.pop(call_id, None) is not None:
            receiver(status, body)

    def _dispatch(self) -> None:
        try:
            while self._deliver(*self._library.next(self._handle)):
                pass
        finally:
            self.is_closing = True
            self._library.close_queue(self._handle)
            for call_id in self._receivers.copy():
                self._deliver(_native.CLOSED, call_id, b"")
            _open_queues.discard(self)
            self._closed._settle(None)

    def _deliver(self, status: int, call_id: int, body: bytes) -> bool:
        """Passes a message to its receiver, and returns whether the queue is still open."""
        receiver = self._receivers.get(call_id) if status == _native.EVENT else self._receivers.pop(call_id, None)
        if receiver is not None:
            try:
                receiver(status, body)
            except Exception:
                log.exception("Dispatching a message of the library has failed")
        return status != _native.CLOSED


@functools.cache
def process() -> Queue:
    """Returns the queue for the calls that need no database."""
    return Queue()


def after_closings(action: Callable[[], None]) -> None:
    """Runs an action once no queue is closing, and so holds the lock of a folder that the app has given up."""
    closing = next((queue for queue in _open_queues.copy() if queue.is_closing), None)
    if closing is None:
        action()
    else:
        closing._closed._on_done(lambda: after_closings(action))


@atexit.register
def _close_all() -> None:
    """Waits for the writes in flight, and takes the dispatchers out of the library before the interpreter ends."""
    if not _native.is_forked:
        # The databases close first, so that the log's queue still gets their last lines.
        for queue in sorted(_open_queues.copy(), key=lambda queue: not queue.has_database):
            queue.close()
            queue._dispatcher.join()
        # Python aborts if it ends a thread that is printing.
        join_callbacks(_CALLBACK_GRACE_SECONDS)
