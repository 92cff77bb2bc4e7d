"""The options with which a database opens."""

import os
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import ClassVar, Literal

from ._errors import DittoError, ErrorCode
from ._records import to_fields

_CALLS_VERSION = 1


@dataclass(frozen=True)
class DittoConfigConnect:
    """With whom a database syncs. Create one with `server` or `small_peers_only`."""

    mode: Literal["server", "smallPeersOnly"]
    url: str | None = None
    server_ca_file: Path | None = None
    private_key: str | bytes | None = field(default=None, repr=False)

    @classmethod
    def server(cls, url: str, server_ca_file: str | os.PathLike[str] | None = None) -> DittoConfigConnect:
        """Syncs with a server, and with the devices that have logged in there. The file has a private CA in PEM."""
        return cls("server", url, None if server_ca_file is None else Path(server_ca_file).absolute())

    @classmethod
    def small_peers_only(cls, private_key: str | bytes | None = None) -> DittoConfigConnect:
        """Syncs without a server. A shared key, in base64, PEM or DER, admits only the devices that have it."""
        return cls("smallPeersOnly", private_key=private_key)


@dataclass(frozen=True)
class DittoConfig:
    """The options of `Ditto.open`."""

    DEFAULT_DATABASE_ID: ClassVar[str] = "00000000-0000-0000-0000-000000000000"

    database_id: str = DEFAULT_DATABASE_ID
    """1 to 64 letters, digits, underscores and hyphens. Only databases with the same id sync."""

    connect: DittoConfigConnect = field(default_factory=DittoConfigConnect.small_peers_only)

    persistence_directory: str | os.PathLike[str] | None = None
    """By default `ditto-` and the id. A relative folder lies in `Ditto.default_root_directory()`. `~` is expanded."""

    encryption_key: bytes | None = field(default=None, repr=False)
    """32 bytes that encrypt the files."""

    system_parameters: Mapping[str, object] | None = None
    """Settings by name, which apply before anything starts."""

    def __post_init__(self) -> None:
        if not isinstance(self.connect, DittoConfigConnect):
            raise TypeError(
                f"`connect`, the second argument, is a {type(self.connect).__name__}; "
                "pass DittoConfigConnect.server(url), or name a folder with persistence_directory="
            )
        if self.persistence_directory == ":memory:":
            raise DittoError(
                ErrorCode.VALIDATION_INVALID, "A database needs a folder; replace :memory: by a temporary one"
            )

    def _location(self) -> dict[str, object]:
        directory = self.persistence_directory
        if directory is not None and Path(directory).parts[:1] == ("~",):
            directory = Path(directory).expanduser()
        return {"databaseID": self.database_id, "directory": directory}

    def _options(self) -> dict[str, object]:
        return {
            **self._location(),
            "callsVersion": _CALLS_VERSION,
            "language": "Python",
            "connect": {name: value for name, value in to_fields(self.connect).items() if value is not None},
            "encryptionKey": self.encryption_key,
            "systemParameters": self.system_parameters,
        }


def checked(config: object) -> DittoConfig:
    if not isinstance(config, DittoConfig):
        raise TypeError(f'The configuration is a {type(config).__name__}; pass one such as DittoConfig("notes")')
    return config
