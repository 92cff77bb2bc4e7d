/// @file
/// Sync and subscriptions.
#pragma once

#include "ibid/observer.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>

namespace ditto {

/// How urgently a device wants the first transfer of a subscription.
///
/// Later changes arrive in one order for all priorities.
enum class SyncSubscriptionPriority {
    /// The default.
    Normal,
    /// For the few documents without which the user cannot begin.
    High,
    /// For documents that can wait for those of the default priority.
    Low,
    /// For large collections that can wait for all others.
    Bulk,
};

/// The options of Sync::register_subscription.
class SyncSubscriptionOptions {
public:
    /// Sets the priority, and returns these options.
    SyncSubscriptionOptions &set_priority(SyncSubscriptionPriority priority);

    /// Returns the priority, or null while none is set. The subscription then has the priority Normal.
    const SyncSubscriptionPriority *get_priority() const noexcept;

private:
    SyncSubscriptionPriority priority_ = SyncSubscriptionPriority::Normal;
    bool has_priority_ = false;
};

/// A query whose documents this device wants from other peers.
///
/// The database keeps a subscription until the app cancels it, also if the app drops its reference.
class SyncSubscription : public Observer {
public:
    using Observer::Observer;
};

/// The active subscriptions.
using SyncSubscriptionSet = std::set<std::shared_ptr<SyncSubscription>>;

/// Controls the sync of a database. Its status is in the collections `system:data_sync_info` and `system:undelivered`.
class Sync {
public:
    /// @cond INTERNAL
    explicit Sync(std::shared_ptr<detail::Database> database);
    /// @endcond

    /// Starts the transports. A database with a server needs an expiration handler first.
    void start() const;

    /// Stops the transports. The store stays usable.
    void stop() const;

    /// Returns whether sync is started.
    bool is_active() const;

    /// Reports that the network has changed, which ends every backoff and restarts discovery.
    void reconnect() const;

    /// Subscribes to the documents of a SELECT. Remote peers complete the more urgent subscriptions first.
    std::shared_ptr<SyncSubscription> register_subscription(std::string query, nlohmann::json query_arguments = nullptr,
                                                            SyncSubscriptionOptions options = {}) const;

    /// Returns the active subscriptions.
    SyncSubscriptionSet get_subscriptions() const;

    /// Waits until this device has all that its subscriptions select of what its remote peers had at connection.
    /// Returns false after the timeout.
    bool wait_until_subscriptions_complete(std::chrono::milliseconds timeout) const;

    /// Waits until the peer with that key, or else any server, has stored a commit. Returns false after the timeout.
    bool wait_until_synced(std::uint64_t commit_id, std::chrono::milliseconds timeout,
                           const std::string &peer_key = "") const;

private:
    std::shared_ptr<detail::Database> database_;
};

} // namespace ditto
