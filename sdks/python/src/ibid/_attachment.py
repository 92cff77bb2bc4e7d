"""Attachments, and the fetching of their data."""

import dataclasses
import functools
import io
import os
import weakref
from collections.abc import Callable
from pathlib import Path
from typing import Any, BinaryIO, Self, TypedDict

import cbor2

from ._errors import DittoError, ErrorCode
from ._observer import Observer
from ._pending import Pending, run_on_thread
from ._queue import Queue, closed_error, encode, ignore
from ._values import Retaining, register_converter

# A chunk has to fit into the library's smallest heap several times.
_CHUNK_BYTES = 1 << 20


class AttachmentToken(TypedDict):
    """What a row has in the place of an attachment."""

    id: str
    len: int
    metadata: dict[str, str]


class Pin:
    """A handle of the library, which keeps an attachment's data on the device until this object is collected."""

    def __init__(self, queue: Queue) -> None:
        self.queue = queue
        self.handle = queue.new_id()
        weakref.finalize(self, queue.post, "attachments.release", handle=self.handle).atexit = False


class Attachment:
    """An attachment whose data is on this device. Pass it as an argument to put it into a document."""

    def __init__(self, pin: Pin, token: AttachmentToken) -> None:
        self._pin: Pin | None = pin
        self.token = token
        self.id = token["id"]
        self.len = token["len"]
        self.metadata = token["metadata"]

    def open(self) -> BinaryIO:
        """Returns the data as a seekable file, whose reads block."""
        return io.BufferedReader(_AttachmentFile(self._open_pin(), self.len), _CHUNK_BYTES)

    def data(self) -> Pending[bytes]:
        """Reads all the data into memory."""
        file = self.open()
        data: Pending[bytes] = Pending()
        run_on_thread(lambda: file.read(self.len), data)
        return data

    def copy_to(self, path: str | os.PathLike[str]) -> Pending[None]:
        """Writes the data to a new file, which is not encrypted."""
        pin = self._open_pin()
        copy = pin.queue.send("attachments.copy", ignore, handle=pin.handle, path=Path(path).absolute())
        copy._on_done([pin].clear)  # The list keeps the pin until then.
        return copy

    def close(self) -> None:
        """Lets the database delete the data once no document and no unfinished call needs it, as collection does."""
        self._pin = None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return f"Attachment({self.token!r})"

    def _open_pin(self) -> Pin:
        if self._pin is None:
            raise DittoError(ErrorCode.STORE_CLOSED, f"The attachment {self.id} is closed; fetch it again")
        return self._pin


register_converter(Attachment, lambda attachment: Retaining(attachment.token, attachment._pin))


class _AttachmentFile(io.RawIOBase):
    def __init__(self, pin: Pin, length: int) -> None:
        self._pin = pin
        self._length = length
        self._position = 0

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = os.SEEK_SET) -> int:
        position = offset + {os.SEEK_SET: 0, os.SEEK_CUR: self._position, os.SEEK_END: self._length}[whence]
        if position < 0:
            raise OSError(f"The position {position} is before the start of the attachment")
        self._position = position
        return position

    def readinto(self, buffer: Any) -> int:
        chunk = self._read_chunk(len(buffer))
        buffer[: len(chunk)] = chunk
        return len(chunk)

    def readall(self) -> bytes:
        return b"".join(iter(lambda: self._read_chunk(_CHUNK_BYTES), b""))

    def _read_chunk(self, limit: int) -> bytes:
        count = min(limit, _CHUNK_BYTES, self._length - self._position)
        if count <= 0:
            return b""
        pin = self._pin
        chunk: bytes = pin.queue.call("attachments.read", handle=pin.handle, offset=self._position, count=count)
        self._position += len(chunk)
        return chunk


@dataclasses.dataclass(frozen=True)
class FetchProgress:
    """How much of an attachment's data is on this device."""

    downloaded_bytes: int
    total_bytes: int


class Fetch(Observer[FetchProgress]):
    """Reports the progress of a fetch, and settles `outcome` at its end."""

    def __init__(
        self,
        queue: Queue,
        token: object,
        on_progress: Callable[[FetchProgress], object] | None,
        outcome: Pending[Attachment],
    ) -> None:
        self._outcome = outcome
        self._pin = Pin(queue)
        plain = cbor2.loads(encode(token, ErrorCode.STORE_ATTACHMENT_TOKEN_INVALID))
        super().__init__(
            queue,
            "attachments.fetch",
            {"handle": self._pin.handle, "token": plain},
            lambda event: FetchProgress(event["downloadedBytes"], event["totalBytes"]),
            on_progress,
        )
        outcome._stop = functools.partial(queue.cancel, self._id)

    @property
    def is_cancelled(self) -> bool:
        return self._outcome.done()

    def _on_event(self, event: Any) -> None:
        if event["type"] == "Progress":
            super()._on_event(event)
        elif event["type"] == "Completed":
            self._outcome._settle(Attachment(self._pin, event["token"]))
            self.cancel()
        else:
            self._end(DittoError(ErrorCode.STORE_ATTACHMENT_NOT_FOUND, "No document refers to the attachment any more"))

    def _on_end(self, failure: Exception | None) -> None:
        self._outcome._settle(None, failure or closed_error())
