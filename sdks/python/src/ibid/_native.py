"""The functions of ibid.h. ctypes releases the GIL during each call."""

import ctypes
import functools
import json
import os
import sys
from ctypes import POINTER, c_char, c_char_p, c_int32, c_size_t, c_uint64
from pathlib import Path
from typing import Any

from ._errors import DittoError, ErrorCode

REPLY, ERROR, EVENT, PENDING, CLOSED = range(5)

_NO_TIMEOUT = -1
_FILE = {"win32": "ibid.dll", "darwin": "libibid.dylib"}.get(sys.platform, "libibid.so")

is_forked = False
"""Whether this process is a fork of one that has started the library, whose threads it lacks."""


class _Answer(ctypes.Structure):
    _fields_ = (("data", POINTER(c_char)), ("length", c_size_t))


def _declare(function: Any, result: type | None, *parameters: type) -> Any:
    function.restype = result
    function.argtypes = parameters
    return function


class Library:
    """The loaded library. The functions for calls return a status and the bytes of the answer."""

    def __init__(self, path: str) -> None:
        symbols = ctypes.CDLL(path)
        answer = POINTER(_Answer)
        request = (c_char_p, c_char_p, c_size_t, answer)
        self._set_heap_limit = _declare(symbols.ibid_set_heap_limit, c_int32, c_uint64, answer)
        self._open_queue = _declare(symbols.ibid_queue_open, c_int32, POINTER(c_uint64), answer)
        self._call = _declare(symbols.ibid_call, c_int32, c_uint64, *request)
        self._send = _declare(symbols.ibid_send, c_int32, c_uint64, c_uint64, *request)
        self._watch = _declare(symbols.ibid_watch, c_int32, c_uint64, c_uint64, *request)
        self._next = _declare(symbols.ibid_next, c_int32, c_uint64, c_int32, POINTER(c_uint64), answer)
        self.cancel = _declare(symbols.ibid_cancel, None, c_uint64, c_uint64)
        self.close_queue = _declare(symbols.ibid_queue_close, None, c_uint64)
        # This function never waits, so it keeps the GIL, which a busy thread would return only after milliseconds.
        self._free = ctypes.PYFUNCTYPE(None, POINTER(c_char))(("ibid_free", symbols))

    def set_heap_limit(self, size: int) -> None:
        error = _Answer()
        self._check_start(self._set_heap_limit(size, error), error)

    def open_queue(self) -> int:
        queue, error = c_uint64(), _Answer()
        self._check_start(self._open_queue(queue, error), error)
        _watch_forks()
        return queue.value

    def call(self, queue: int, method: str, request: bytes) -> tuple[int, bytes]:
        answer = _Answer()
        return self._call(queue, method.encode(), request, len(request), answer), self._take(answer)

    def send(self, queue: int, call_id: int, method: str, request: bytes) -> tuple[int, bytes]:
        answer = _Answer()
        return self._send(queue, call_id, method.encode(), request, len(request), answer), self._take(answer)

    def watch(self, queue: int, call_id: int, method: str, request: bytes) -> tuple[int, bytes]:
        error = _Answer()
        return self._watch(queue, call_id, method.encode(), request, len(request), error), self._take(error)

    def next(self, queue: int) -> tuple[int, int, bytes]:
        """Waits for a message, and returns its status, the id of its call and its bytes."""
        call_id, message = c_uint64(), _Answer()
        return self._next(queue, _NO_TIMEOUT, call_id, message), call_id.value, self._take(message)

    def _take(self, answer: _Answer) -> bytes:
        data = answer.data
        if not data:
            return b""
        try:
            copy: bytes = data[: answer.length]
            return copy
        finally:
            self._free(data)

    def _check_start(self, status: int, error: _Answer) -> None:
        body = self._take(error)
        if status == ERROR:
            reject_fork()
            fields = json.loads(body)
            raise DittoError(fields["code"], fields["message"])


@functools.cache
def library() -> Library:
    """Loads the file that IBID_LIBRARY names, or else the wheel's, or else the system's."""
    bundled = Path(__file__).parent / "native" / _FILE
    path = os.environ.get("IBID_LIBRARY") or (str(bundled) if bundled.exists() else _FILE)
    try:
        return Library(path)
    except (OSError, AttributeError) as error:
        remedy = f"Install the wheel for this platform, or set IBID_LIBRARY to the path of {_FILE}"
        raise DittoError(ErrorCode.SDK_UNSUPPORTED, f"Cannot load {path}: {error}. {remedy}") from error


def reject_fork() -> None:
    """Raises an error in a forked process."""
    if is_forked:
        raise DittoError(
            ErrorCode.STORE_CLOSED,
            "Ibid does not survive fork(), and the parent of this process has used it; closing does not help. "
            'Fork before the first call, or start processes with multiprocessing.get_context("spawn")',
        )


@functools.cache
def _watch_forks() -> None:
    def mark_forked() -> None:
        global is_forked
        is_forked = True

    if sys.platform != "win32":
        os.register_at_fork(after_in_child=mark_forked)
