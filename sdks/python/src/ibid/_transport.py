"""The transport configuration. Its classes have slots, so that assigning a misspelled field is an error."""

from dataclasses import dataclass, field
from typing import Literal


@dataclass(slots=True)
class BluetoothLeConfig:
    """Bluetooth Low Energy."""

    enabled: bool = False
    advertisement_power: Literal["VeryLow", "Low", "Medium", "High"] = "Medium"
    advertisement_interval: Literal["Low", "Medium", "High"] = "High"
    mtu_request: int = 517


@dataclass(slots=True)
class LanConfig:
    """The local network, on which mDNS finds peers. `multicast_enabled` has no effect."""

    enabled: bool = False
    mdns_enabled: bool = True
    multicast_enabled: bool = True


@dataclass(slots=True)
class WifiConfig:
    """Wi-Fi without an access point."""

    enabled: bool = False


@dataclass(slots=True)
class PeerToPeerConfig:
    """The transports that find peers by themselves. `awdl` has no effect."""

    bluetooth_le: BluetoothLeConfig = field(default_factory=BluetoothLeConfig)
    lan: LanConfig = field(default_factory=LanConfig)
    awdl: WifiConfig = field(default_factory=WifiConfig)
    wifi_aware: WifiConfig = field(default_factory=WifiConfig)


@dataclass(slots=True)
class ConnectConfig:
    """The addresses that this device dials. A TCP server is `host:port`."""

    tcp_servers: set[str] = field(default_factory=set)
    websocket_urls: set[str] = field(default_factory=set)
    retry_interval_ms: int = 5000


@dataclass(slots=True)
class TcpListenConfig:
    """A TCP port for other peers."""

    enabled: bool = False
    interface_ip: str = "[::]"
    port: int = 4040


@dataclass(slots=True)
class ListenConfig:
    """The ports of this device. The library has no web server."""

    tcp: TcpListenConfig = field(default_factory=TcpListenConfig)


@dataclass(slots=True)
class GlobalConfig:
    """The settings of all transports. Only peers of the same sync group connect by themselves."""

    sync_group: int = 0
    routing_hint: int = 0


@dataclass(slots=True)
class DittoTransportConfig:
    """How a device reaches others. A new configuration has every transport turned off."""

    peer_to_peer: PeerToPeerConfig = field(default_factory=PeerToPeerConfig)
    connect: ConnectConfig = field(default_factory=ConnectConfig)
    listen: ListenConfig = field(default_factory=ListenConfig)
    global_: GlobalConfig = field(default_factory=GlobalConfig)

    def enable_all_peer_to_peer(self) -> DittoTransportConfig:
        """Turns on all transports that find peers by themselves, and returns this object."""
        return self.set_all_peer_to_peer_enabled(True)

    def set_all_peer_to_peer_enabled(self, enabled: bool) -> DittoTransportConfig:
        """Turns all transports that find peers by themselves on or off, and returns this object."""
        nearby = self.peer_to_peer
        nearby.bluetooth_le.enabled = nearby.lan.enabled = nearby.awdl.enabled = nearby.wifi_aware.enabled = enabled
        return self


@dataclass(frozen=True)
class TransportCondition:
    """The state of one transport, with the names of docs/reference/transports.md."""

    source: str
    condition: str
