/// @file
/// An open database.
#pragma once

#include "ibid/auth.h"
#include "ibid/config.h"
#include "ibid/device.h"
#include "ibid/presence.h"
#include "ibid/store.h"
#include "ibid/sync.h"
#include "ibid/transport.h"

#include <functional>
#include <future>
#include <memory>
#include <string>

namespace ditto {

/// An open database. Destroying it closes the database, on any thread and also inside a callback.
class Ditto {
public:
    /// Opens or creates a database.
    /// @throws DittoError `store/persistence-directory-locked` if the folder is open, in any process
    static std::shared_ptr<Ditto> open(DittoConfig config = DittoConfig::default_config());

    /// Runs open() on another thread.
    static std::future<std::shared_ptr<Ditto>> open_async(DittoConfig config = DittoConfig::default_config());

    /// Deletes a closed database. This needs no key. It fails if it finds work that the server lacks.
    static void delete_store(const DittoConfig &config);

    /// Deletes a closed database even with undelivered work, which is then lost.
    static void discard_store(const DittoConfig &config);

    /// Encrypts a closed database, or replaces its key. The configuration has the present key, if there is one.
    static void change_encryption_key(const DittoConfig &config, const std::vector<std::uint8_t> &new_key);

    /// Limits the heap that all databases of the process share. Call this before anything else of the SDK.
    static void set_heap_limit(std::uint64_t bytes);

    /// Empties the caches of all databases, and returns free memory to the system.
    static void trim_memory();

    /// Returns the release of the library, such as `0.7.0`.
    static std::string get_version();

    /// Returns the folder in which relative and default persistence directories lie.
    static std::string default_root_directory();

    /// @cond INTERNAL
    Ditto(const Ditto &) = delete;
    Ditto &operator=(const Ditto &) = delete;
    /// @endcond
    ~Ditto();

    /// Ends all observers, rolls back open transactions, and unlocks the folder. Closing twice does nothing.
    ///
    /// Calls in flight and later calls fail with `store/closed`. This waits for running callbacks as Observer::cancel()
    /// does.
    void close();

    /// Returns the documents.
    Store &get_store() const;

    /// Returns the control of sync.
    Sync &get_sync() const;

    /// Returns the authenticator, or null if the database has no server.
    std::shared_ptr<Authenticator> get_auth() const;

    /// Returns the view of the mesh.
    Presence &get_presence() const;

    /// Returns the device's report to the server.
    SmallPeerInfo &get_small_peer_info() const;

    /// Returns the measure of the folder.
    DiskUsage &get_disk_usage() const;

    /// Returns what the database was opened with.
    DittoConfig get_config() const;

    /// Returns the folder of the database.
    std::string get_absolute_persistence_directory() const;

    /// Returns the name of this device in the presence graph.
    std::string get_device_name() const;

    /// Sets the name, which other peers see from the next start of sync.
    void set_device_name(const std::string &name) const;

    /// Returns a copy of the transport configuration.
    TransportConfig get_transport_config() const;

    /// Replaces the transport configuration, also while sync is active.
    void set_transport_config(const TransportConfig &config) const;

    /// Lets the function edit a copy of the transport configuration, and applies that.
    void update_transport_config(const std::function<void(TransportConfig &)> &edit) const;

    /// Sets the callback for the conditions of the transports, or removes it if it is null.
    void set_transport_condition_changed_cb(TransportConditionChangedCallback callback) const;

    /// Accepts any token that is not blank, since Ibid needs no licence.
    void set_offline_only_license_token(const std::string &token) const;

    /// Returns true, since Ibid needs no licence.
    bool get_is_activated() const;

private:
    friend class Authenticator;

    /// A callback borrows the database. If it shared the app's object, it would delay the close.
    enum class Role { owner, borrower };

    Ditto(const std::shared_ptr<detail::Database> &database, Role role);

    std::shared_ptr<detail::Database> database_;
    Role role_;
    mutable Store store_;
    mutable Sync sync_;
    mutable Presence presence_;
    mutable SmallPeerInfo small_peer_info_;
    mutable DiskUsage disk_usage_;
};

} // namespace ditto
