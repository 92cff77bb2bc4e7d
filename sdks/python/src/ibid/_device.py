"""The device's report to the server, and the size of its files."""

import functools
import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, Literal

from ._observer import Observer
from ._pending import Pending
from ._properties import SnakeCaseProperties
from ._queue import Queue, encode
from ._records import from_fields

SyncScope = Literal["BigPeerOnly", "LocalPeerOnly"]


class SmallPeerInfo(SnakeCaseProperties):
    """The document about this device in the server's collection `__small_peer_info`."""

    def __init__(self, queue: Queue) -> None:
        self._queue = queue

    @property
    def is_enabled(self) -> bool:
        """Whether the device keeps the document."""
        return bool(self._queue.call("smallPeerInfo.get")["isEnabled"])

    @is_enabled.setter
    def is_enabled(self, enabled: bool) -> None:
        self._queue.call("smallPeerInfo.set", isEnabled=enabled)

    @property
    def sync_scope(self) -> SyncScope:
        """Whether the document reaches the server, or stays on the device."""
        scope: SyncScope = self._queue.call("smallPeerInfo.get")["syncScope"]
        return scope

    @sync_scope.setter
    def sync_scope(self, scope: SyncScope) -> None:
        self._queue.call("smallPeerInfo.set", syncScope=scope)

    @property
    def metadata(self) -> Mapping[str, Any]:
        """A copy of the app's own part of the document. Assign at most 128 KiB of JSON."""
        return dict(json.loads(self._queue.call("smallPeerInfo.get")["metadataJson"]))

    @metadata.setter
    def metadata(self, metadata: Mapping[str, Any]) -> None:
        self._queue.call("smallPeerInfo.set", metadataJson=self._queue.call("json.write", cbor=encode(metadata)))


@dataclass(frozen=True)
class DiskUsageItem:
    """A file or a folder, with a relative path."""

    type: Literal["Directory", "File", "SymLink"]
    path: str
    size_in_bytes: int
    children: list[DiskUsageItem]


_item_of = functools.partial(from_fields, DiskUsageItem)


class DiskUsage:
    """The size of the database's files."""

    def __init__(self, queue: Queue) -> None:
        self._queue = queue

    def item(self) -> Pending[DiskUsageItem]:
        """Measures the database's folder."""
        return self._queue.send("disk.usage", _item_of)

    def observe(self, callback: Callable[[DiskUsageItem], object] | None = None) -> Observer[DiskUsageItem]:
        """Reports the folder, and then each change within a second."""
        return Observer(self._queue, "disk.observe", {}, _item_of, callback)
