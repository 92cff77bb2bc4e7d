/// @file
/// What a device reports about itself: its small peer info, and its disk usage.
#pragma once

#include "ibid/observer.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace ditto {

/// Where the small peer info goes.
enum class SmallPeerInfoSyncScope { BigPeerOnly, LocalPeerOnly };

/// The document in which a device describes itself to the server.
class SmallPeerInfo {
public:
    /// @cond INTERNAL
    explicit SmallPeerInfo(std::shared_ptr<detail::Database> database);
    /// @endcond

    /// Returns whether the device keeps the document. By default it does.
    bool get_is_enabled() const;

    /// Turns the document on or off.
    void set_enabled(bool enabled) const;

    /// Returns where the document goes.
    SmallPeerInfoSyncScope get_sync_scope() const;

    /// Sets where the document goes.
    void set_sync_scope(SmallPeerInfoSyncScope scope) const;

    /// Returns the app's object in the document.
    nlohmann::json get_metadata() const;

    /// Returns get_metadata() as JSON.
    std::string get_metadata_json_string() const;

    /// Stores the app's object durably. Its JSON may have 128 KiB.
    void set_metadata(const nlohmann::json &metadata) const;

    /// Like set_metadata(), but takes JSON.
    void set_metadata_json_string(const std::string &metadata) const;

private:
    std::shared_ptr<detail::Database> database_;
};

/// The kind of a DiskUsageChild.
enum class FileSystemType { File, Directory, SymLink };

/// A file or folder of the database.
struct DiskUsageChild {
    FileSystemType fs_type = FileSystemType::File; ///< The kind.
    std::string path;                              ///< The path within the database's folder.
    std::uint64_t size_in_bytes = 0;               ///< The size, with all children.
    std::vector<DiskUsageChild> children;          ///< The entries of a folder.
};

/// Measures the folder of a database.
class DiskUsage {
public:
    /// @cond INTERNAL
    explicit DiskUsage(std::shared_ptr<detail::Database> database);
    /// @endcond

    /// Measures the folder now.
    DiskUsageChild exec() const;

    /// Reports the usage, at once and at most once a second when it changes, while the app keeps the observer.
    IBID_NODISCARD std::shared_ptr<Observer> observe(std::function<void(DiskUsageChild)> callback) const;

private:
    std::shared_ptr<detail::Database> database_;
};

} // namespace ditto
