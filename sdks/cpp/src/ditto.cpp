#include "ibid/ditto.h"

#include "client.h"
#include "ibid/logger.h"

namespace ditto {
namespace {

constexpr int CALLS_VERSION = 1;

const DittoConfig::ServerConnect *server_of(const DittoConfig &config) {
    return dynamic_cast<const DittoConfig::ServerConnect *>(config.connect.get());
}

detail::Json connect_options(const DittoConfig &config) {
    if (const auto *server = server_of(config)) {
        return {{"mode", "server"},
                {"url", server->get_url()},
                {"serverCaFile", detail::null_if_empty(config.server_ca_file)}};
    }
    if (!config.server_ca_file.empty()) {
        throw DittoError("The configuration has a server_ca_file, but no server", "validation/invalid");
    }
    const auto *peers = dynamic_cast<const DittoConfig::SmallPeersOnlyConnect *>(config.connect.get());
    return {{"mode", "smallPeersOnly"},
            {"privateKey", detail::null_if_empty(peers != nullptr ? peers->get_private_key() : "")}};
}

detail::Json location_of(const DittoConfig &config) {
    return {{"databaseID", config.database_id}, {"directory", detail::null_if_empty(config.persistence_directory)}};
}

detail::Json location_and_key_of(const DittoConfig &config) {
    detail::Json request = location_of(config);
    if (!config.encryption_key.empty()) {
        request["encryptionKey"] = detail::Json::binary(config.encryption_key);
    }
    return request;
}

detail::Json open_options(const DittoConfig &config) {
    detail::Json options = location_and_key_of(config);
    options["callsVersion"] = CALLS_VERSION;
    options["language"] = "C++";
    options["connect"] = connect_options(config);
    options["systemParameters"] = config.system_parameters;
    detail::require_encodable(options, "the system parameters", "validation/invalid");
    return options;
}

} // namespace

std::shared_ptr<Ditto> Ditto::open(DittoConfig config) {
    const detail::Json options = open_options(config);
    const auto database = std::make_shared<detail::Database>();
    database->config = std::move(config);
    database->open();
    try {
        database->directory = detail::text(database->call("database.open", options), "directory");
        return std::shared_ptr<Ditto>(new Ditto(database, Role::owner));
    } catch (...) {
        database->close_queue();
        throw;
    }
}

std::future<std::shared_ptr<Ditto>> Ditto::open_async(DittoConfig config) {
    const detail::BlockedSignals blocked;
    return std::async(std::launch::async, open, std::move(config));
}

void Ditto::delete_store(const DittoConfig &config) {
    detail::Client::process().call("database.delete", location_and_key_of(config));
}

void Ditto::discard_store(const DittoConfig &config) {
    detail::Json request = location_of(config);
    request["discardsUndelivered"] = true;
    detail::Client::process().call("database.delete", request);
}

void Ditto::change_encryption_key(const DittoConfig &config, const std::vector<std::uint8_t> &new_key) {
    detail::Json request = location_and_key_of(config);
    request["newKey"] = detail::Json::binary(new_key);
    detail::Client::process().call("database.changeKey", request);
}

void Ditto::set_heap_limit(std::uint64_t bytes) { detail::Client::set_heap_limit(bytes); }

void Ditto::trim_memory() { detail::Client::process().call("process.trimMemory"); }

std::string Ditto::get_version() { return detail::text(detail::Client::process().call("process.info"), "version"); }

std::string Ditto::default_root_directory() {
    return detail::text(detail::Client::process().call("process.info"), "rootDirectory");
}

Ditto::Ditto(const std::shared_ptr<detail::Database> &database, Role role)
    : database_(database), role_(role), store_(database), sync_(database), presence_(database),
      small_peer_info_(database), disk_usage_(database) {}

Ditto::~Ditto() {
    try {
        if (role_ == Role::owner) {
            close();
        }
    } catch (const std::exception &failure) {
        Logger::e("Closing the database in " + database_->directory + " failed: " + failure.what());
    }
}

void Ditto::close() {
    // The copy outlives this object, whose last reference may be a capture of a callback that the close drops.
    const auto database = database_;
    database->close();
}

Store &Ditto::get_store() const { return store_; }

Sync &Ditto::get_sync() const { return sync_; }

std::shared_ptr<Authenticator> Ditto::get_auth() const {
    return server_of(database_->config) != nullptr ? std::make_shared<Authenticator>(database_) : nullptr;
}

Presence &Ditto::get_presence() const { return presence_; }

SmallPeerInfo &Ditto::get_small_peer_info() const { return small_peer_info_; }

DiskUsage &Ditto::get_disk_usage() const { return disk_usage_; }

DittoConfig Ditto::get_config() const { return database_->config; }

std::string Ditto::get_absolute_persistence_directory() const { return database_->directory; }

std::string Ditto::get_device_name() const { return detail::text(database_->call("device.get"), "name"); }

void Ditto::set_device_name(const std::string &name) const { database_->call("device.set", {{"name", name}}); }

void Ditto::set_offline_only_license_token(const std::string &token) const {
    database_->call("device.setLicense", {{"token", token}});
}

bool Ditto::get_is_activated() const { return true; }

} // namespace ditto
