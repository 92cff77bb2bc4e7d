/// @file
/// The peers of the mesh, and their requests to connect.
#pragma once

#include "ibid/observer.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace ditto {

/// The transport of a connection. AccessPoint is TCP.
enum class ConnectionType { AccessPoint, Bluetooth, P2PWiFi, WebSocket };

/// A connection between two peers.
struct Connection {
    std::string id;                                               ///< A name that both peers agree on.
    std::string peer1;                                            ///< The key of one peer.
    std::string peer2;                                            ///< The key of the other peer.
    ConnectionType connection_type = ConnectionType::AccessPoint; ///< The transport.
};

/// A device in the mesh. Its app chooses the name and `peer_metadata`, so no permission should depend on them.
struct Peer {
    std::string peer_key;                      ///< The device's identity.
    std::string device_name;                   ///< The name for people.
    std::string os;                            ///< The operating system, or empty if it is unknown.
    std::string ditto_sdk_version;             ///< The release, or empty if it is unknown.
    bool is_compatible = false;                ///< Whether the peer is known to sync with this release.
    bool is_connected_to_ditto_server = false; ///< Whether the peer is connected to a server.
    nlohmann::json peer_metadata;              ///< The object that the peer's app has set.
    nlohmann::json identity_service_metadata;  ///< The object that the login provider has set.
    std::vector<Connection> connections;       ///< The peer's connections.
};

/// The devices that are reachable, directly or through other devices.
struct PresenceGraph {
    Peer local_peer;                ///< This device.
    std::vector<Peer> remote_peers; ///< The other devices.
};

/// A peer that wants to connect.
class ConnectionRequest {
public:
    /// @cond INTERNAL
    explicit ConnectionRequest(nlohmann::json event);
    /// @endcond

    /// Returns the peer's identity.
    std::string peer_key() const;

    /// Returns the transport.
    ConnectionType connection_type() const;

    /// Returns the object that the peer's app has set.
    nlohmann::json peer_metadata() const;

    /// Returns peer_metadata() as JSON.
    std::string peer_metadata_json_string() const;

    /// Returns the object that the login provider has set.
    nlohmann::json identity_service_metadata() const;

    /// Returns identity_service_metadata() as JSON.
    std::string identity_service_metadata_json_string() const;

private:
    nlohmann::json event_;
};

/// The decision on a ConnectionRequest.
enum class ConnectionRequestAuthorization { Deny, Allow };

/// Decides on a request. An exception denies it, and so does the lack of a decision after 10 seconds.
using ConnectionRequestHandler = std::function<ConnectionRequestAuthorization(ConnectionRequest)>;

/// Decides on a request by calling its second argument, which any thread may do later.
using AsyncConnectionRequestHandler =
    std::function<void(ConnectionRequest, std::function<void(ConnectionRequestAuthorization)>)>;

/// Receives each presence graph. A slow callback skips to the newest one.
using PresenceCallback = std::function<void(PresenceGraph)>;

/// Keeps a PresenceCallback registered.
using PresenceObserver = Observer;

/// Shows the mesh, and decides who may connect.
class Presence {
public:
    /// @cond INTERNAL
    explicit Presence(std::shared_ptr<detail::Database> database);
    /// @endcond

    /// Returns the present graph.
    PresenceGraph graph() const;

    /// Reports the graph, at once and after changes, while the app keeps the observer.
    IBID_NODISCARD PresenceObserver observe(PresenceCallback callback) const;

    /// Returns the object that other peers see for this device.
    nlohmann::json peer_metadata() const;

    /// Returns peer_metadata() as JSON.
    std::string peer_metadata_json_string() const;

    /// Sets the object that other peers see. Its JSON may have 4,096 bytes.
    void set_peer_metadata(const nlohmann::json &metadata) const;

    /// Like set_peer_metadata(), but takes JSON.
    void set_peer_metadata_json_string(const std::string &metadata) const;

    /// Sets the handler that decides on each new connection.
    void set_connection_request_handler(ConnectionRequestHandler handler) const;

    /// Sets a handler that may decide later.
    void set_connection_request_handler(AsyncConnectionRequestHandler handler) const;

    /// Removes the handler, so that all connections are allowed.
    void set_connection_request_handler(std::nullptr_t) const;

private:
    std::shared_ptr<detail::Database> database_;
};

} // namespace ditto
