// The driver of the scenarios that all SDKs share. sdks/scenarios/README.md describes its protocol.

#include "Ibid.h"

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <list>
#include <mutex>

namespace {

using namespace ditto;
using Json = nlohmann::json;
using Bytes = std::vector<std::uint8_t>;
using Strings = std::map<std::string, std::string>;

/// The error with which a transaction's callback fails on purpose.
struct AppError {};

std::string text(const Json &command, const char *field) { return command.at(field).get<std::string>(); }

bool flag(const Json &command, const char *field) { return command.at(field).get<bool>(); }

/// An unknown name becomes a value that the enum lacks.
SyncSubscriptionOptions subscription_options(const Json &command) {
    SyncSubscriptionOptions options;
    if (command.contains("priority")) {
        const std::vector<std::string> names = {"Normal", "High", "Low", "Bulk"};
        const auto position = std::find(names.begin(), names.end(), text(command, "priority")) - names.begin();
        options.set_priority(static_cast<SyncSubscriptionPriority>(position));
    }
    return options;
}

std::string to_hex(std::uint64_t number, int digits) {
    char hex[17];
    std::snprintf(hex, sizeof hex, "%0*llx", digits, static_cast<unsigned long long>(number));
    return hex;
}

Bytes from_hex(const std::string &hex) {
    Bytes bytes;
    for (std::size_t i = 0; i < hex.size(); i += 2) {
        bytes.push_back(static_cast<std::uint8_t>(std::stoul(hex.substr(i, 2), nullptr, 16)));
    }
    return bytes;
}

Json to_notation(Json value) {
    if (value.is_number_integer()) {
        return {{"$int", std::to_string(value.get<std::int64_t>())}};
    }
    if (value.is_number_float()) {
        const auto number = value.get<double>();
        std::uint64_t bits = 0;
        std::memcpy(&bits, &number, sizeof bits);
        return {{"$float", to_hex(bits, 16)}};
    }
    if (value.is_binary()) {
        std::string hex;
        for (const std::uint8_t byte : value.get_binary()) {
            hex += to_hex(byte, 2);
        }
        return {{"$bytes", hex}};
    }
    if (value.is_structured()) {
        for (Json &child : value) {
            child = to_notation(std::move(child));
        }
    }
    return value;
}

Json describe_rows(const QueryResult &result) {
    Json rows = Json::array();
    for (const QueryResultItem &item : result.items()) {
        rows.push_back(to_notation(item.value()));
    }
    return {{"rows", std::move(rows)}};
}

Json describe_result(const QueryResult &result) {
    Json answer = describe_rows(result);
    answer["json"] = answer["ids"] = Json::array();
    for (const QueryResultItem &item : result.items()) {
        answer["json"].push_back(item.json_string());
    }
    for (const DocumentId &id : result.mutated_document_ids()) {
        answer["ids"].push_back(to_notation(id.value()));
    }
    const auto commit = result.get_commit_id();
    answer["commit"] = commit ? Json(*commit) : Json();
    return answer;
}

Json describe_peer(const Peer &peer) {
    return {{"key", peer.peer_key},
            {"name", peer.device_name},
            {"metadata", peer.peer_metadata},
            {"isConnectedToServer", peer.is_connected_to_ditto_server}};
}

void write_message(const Json &id, const char *kind, Json body) {
    static std::mutex output;
    const std::string line = Json({{"id", id}, {kind, std::move(body)}}).dump();
    const std::lock_guard<std::mutex> lock(output);
    std::cout << line << std::endl;
}

Json describe_fetch_event(const AttachmentFetchEvent &event, const std::string &path) {
    if (const auto *progress = dynamic_cast<const AttachmentFetchEventProgress *>(&event)) {
        return {{"type", "progress"}, {"downloaded", progress->downloaded_bytes}, {"total", progress->total_bytes}};
    }
    if (const auto *failed = dynamic_cast<const AttachmentFetchEventFailed *>(&event)) {
        return {{"type", "failed"}, {"code", failed->error.code()}};
    }
    if (const auto *completed = dynamic_cast<const AttachmentFetchEventCompleted *>(&event)) {
        try {
            completed->attachment.copy_to_path(path);
            return {{"type", "completed"}, {"metadata", completed->attachment.get_metadata()}};
        } catch (const DittoError &error) {
            return {{"type", "failed"}, {"code", error.code()}};
        }
    }
    return {{"type", "deleted"}};
}

/// A value that the first of several callbacks sets.
template <class T> class First {
public:
    void set(T value) {
        if (!is_set_.exchange(true)) {
            promise_.set_value(std::move(value));
        }
    }

    T await() { return future_.get(); }

private:
    std::atomic<bool> is_set_{false};
    std::promise<T> promise_;
    std::future<T> future_ = promise_.get_future();
};

class Driver {
public:
    /// Runs a command, and writes its answer.
    void answer(const Json &command, const Transaction *transaction = nullptr) {
        const Json &id = command.at("id");
        try {
            write_message(id, "ok", run(command, transaction));
        } catch (const DittoError &error) {
            write_message(id, "error", {{"code", error.code()}, {"message", error.what()}});
        } catch (const AppError &) {
            write_message(id, "error", {{"code", "app"}, {"message", "The callback has failed"}});
        } catch (const std::exception &error) {
            write_message(id, "error", {{"code", "driver"}, {"message", error.what()}});
        }
    }

    /// Ends all commands that wait.
    void stop() {
        std::unique_lock<std::mutex> lock(mutex_);
        const auto objects = objects_;
        lock.unlock();
        for (const auto &entry : objects) {
            if (entry.second.signal) {
                entry.second.signal();
            }
        }
        for (const auto &entry : objects) {
            if (entry.second.ditto) {
                entry.second.ditto->close();
            }
        }
    }

private:
    /// What a command has created.
    struct Object {
        std::shared_ptr<Ditto> ditto;
        std::shared_ptr<Observer> observer;
        std::shared_ptr<Attachment> attachment;
        std::function<void()> signal;
        std::string query;
    };

    Json run(const Json &command, const Transaction *transaction) {
        const std::string op = text(command, "op");
        if (op == "open") {
            open(command);
        } else if (op == "signal") {
            find(command.at("target")).signal();
        } else if (op == "cancel") {
            find(command.at("target")).observer->cancel();
        } else if (op == "wait") {
            const auto signalled = std::make_shared<First<bool>>();
            keep(command.at("id"), &Object::signal, [signalled] { signalled->set(true); });
            write_message(command.at("id"), "event", nullptr);
            signalled->await();
        } else if (op == "repeat") {
            for (int left = command.at("times").get<int>(); left > 0; left--) {
                run(command.at("command"), nullptr);
            }
        } else {
            return run_on_store(op, command, *find(command.at("db")).ditto, transaction);
        }
        return nullptr;
    }

    Json run_on_store(const std::string &op, const Json &command, Ditto &ditto, const Transaction *transaction) {
        const Store &store = ditto.get_store();
        if (op == "execute") {
            const std::string query = text(command, "query");
            const Json args = from_notation(command.at("args"));
            return describe_result(flag(command, "inTransaction") ? transaction->execute(query, args)
                                                                  : store.execute(query, args));
        }
        if (op == "resave") {
            const Json document = store.execute(text(command, "query")).get_item(0).value();
            return describe_result(store.execute(text(command, "statement"), {{"doc", document}}));
        }
        if (op == "observeOnce") {
            const auto first = std::make_shared<First<Json>>();
            const auto observer =
                store.register_observer(text(command, "query"), from_notation(command.at("args")),
                                        [first](const QueryResult &result) { first->set(describe_rows(result)); });
            return first->await();
        }
        if (op == "attach") {
            const auto attachment = std::make_shared<Attachment>(
                store.new_attachment(text(command, "path"), command.at("metadata").get<Strings>()));
            keep(command.at("id"), &Object::attachment, attachment);
            return {{"id", attachment->get_id()}, {"len", attachment->get_len()}};
        }
        if (op == "transaction") {
            transact(command, store);
        } else if (op == "observe") {
            keep(command.at("id"), &Object::observer, observe(command, store));
        } else if (op == "stream") {
            keep(command.at("id"), &Object::query, text(command, "query"));
        } else if (op == "listen") {
            // An app pulls results through an observer with a signal.
            const Json pull = {{"id", command.at("id")},
                               {"query", find(command.at("target")).query},
                               {"args", nullptr},
                               {"manual", true}};
            keep(command.at("id"), &Object::observer, observe(pull, store));
        } else if (op == "fetch") {
            keep(command.at("id"), &Object::observer, fetch(command, store));
        } else {
            return run_on_device(op, command, ditto);
        }
        return nullptr;
    }

    Json run_on_device(const std::string &op, const Json &command, Ditto &ditto) {
        const Sync &sync = ditto.get_sync();
        if (op == "close") {
            ditto.close();
        } else if (op == "subscribe") {
            keep(command.at("id"), &Object::observer,
                 sync.register_subscription(text(command, "query"), from_notation(command.at("args")),
                                            subscription_options(command)));
        } else if (op == "transports") {
            configure_transports(command, ditto);
        } else if (op == "sync") {
            flag(command, "active") ? sync.start() : sync.stop();
        } else if (op == "awaitComplete") {
            if (!sync.wait_until_subscriptions_complete(std::chrono::milliseconds::max())) {
                throw std::runtime_error("The wait has timed out");
            }
        } else if (op == "awaitSynced") {
            if (!sync.wait_until_synced(command.at("commit").get<std::uint64_t>(), std::chrono::milliseconds::max())) {
                throw std::runtime_error("The wait has timed out");
            }
        } else if (op == "login") {
            return log_in(command, ditto);
        } else if (op == "onExpiration") {
            set_expiration_handler(command, ditto);
        } else if (op == "logout") {
            auth_of(ditto).logout();
        } else if (op == "remember") {
            auth_of(ditto).remember(command.at("secret").get<std::string>());
        } else if (op == "lock") {
            auth_of(ditto).lock();
        } else if (op == "switchTo") {
            auth_of(ditto).switch_to(command.at("user").get<std::string>(), command.at("secret").get<std::string>());
        } else if (op == "remembered") {
            return {{"users", auth_of(ditto).get_remembered_users()}};
        } else if (op == "status") {
            const auto auth = ditto.get_auth();
            const AuthenticationStatus status = auth ? auth->get_status() : AuthenticationStatus();
            return {{"userID", status.is_authenticated() ? Json(status.get_user_id()) : Json()},
                    {"isSyncActive", sync.is_active()}};
        } else if (op == "describe") {
            ditto.set_device_name(text(command, "name"));
            ditto.get_presence().set_peer_metadata(command.at("metadata"));
        } else if (op == "presence") {
            keep(command.at("id"), &Object::observer, observe_presence(command.at("id"), ditto));
        } else {
            throw std::invalid_argument("Unknown command " + op);
        }
        return nullptr;
    }

    void open(const Json &command) {
        DittoConfig config;
        config.set_database_id(text(command, "databaseID")).set_persistence_directory(text(command, "directory"));
        if (command.contains("url")) {
            config.set_server_connect(text(command, "url"));
        } else if (command.contains("privateKey")) {
            config.set_small_peers_only_connect(text(command, "privateKey"));
        }
        if (command.contains("caFile")) {
            config.set_server_ca_file(text(command, "caFile"));
        }
        if (command.contains("encryptionKey")) {
            config.set_encryption_key(from_hex(text(command, "encryptionKey")));
        }
        const auto ditto = Ditto::open(config);
        ditto->update_transport_config([](TransportConfig &transports) { transports.peer_to_peer = PeerToPeer(); });
        keep(command.at("id"), &Object::ditto, ditto);
    }

    void transact(const Json &command, const Store &store) {
        // A blocking call needs nothing else of its thread, whether that serves a user interface or not.
        if (command.contains("blocksUi")) {
            write_message(command.at("id"), "event", nullptr);
        }
        store.execute_transaction(TransactionOptions().set_read_only(flag(command, "readOnly")),
                                  [&](Transaction &transaction) {
                                      for (const Json &step : command.at("steps")) {
                                          answer(step, &transaction);
                                      }
                                      if (text(command, "end") == "rollback") {
                                          transaction.rollback();
                                      } else if (text(command, "end") == "throw") {
                                          throw AppError();
                                      }
                                  });
    }

    std::shared_ptr<Observer> observe(const Json &command, const Store &store) {
        const Json id = command.at("id");
        const std::string query = text(command, "query");
        const Json args = from_notation(command.at("args"));
        if (flag(command, "manual")) {
            return store.register_observer(query, args, [this, id](const QueryResult &result, const SignalNext &next) {
                keep(id, &Object::signal, next);
                write_message(id, "event", describe_rows(result));
            });
        }
        return store.register_observer(
            query, args, [id](const QueryResult &result) { write_message(id, "event", describe_rows(result)); });
    }

    static std::shared_ptr<Observer> fetch(const Json &command, const Store &store) {
        const Json row = store.execute(text(command, "query")).get_item(0).value();
        return store.fetch_attachment(
            row.at(text(command, "field")), [command](std::unique_ptr<AttachmentFetchEvent> event) {
                write_message(command.at("id"), "event", describe_fetch_event(*event, text(command, "path")));
            });
    }

    static void configure_transports(const Json &command, const Ditto &ditto) {
        ditto.update_transport_config([&](TransportConfig &config) {
            config.peer_to_peer.lan.enabled = flag(command, "lan");
            config.connect.tcp_servers = command.at("connect").get<std::set<std::string>>();
            config.listen.tcp.enabled = command.contains("listen");
            if (config.listen.tcp.enabled) {
                config.listen.tcp.interface_ip = "127.0.0.1";
                config.listen.tcp.port = command.at("listen").get<std::uint16_t>();
            }
        });
    }

    static Authenticator auth_of(const Ditto &ditto) {
        const auto auth = ditto.get_auth();
        if (!auth) {
            throw std::invalid_argument("The database has no server");
        }
        return *auth;
    }

    static Json log_in(const Json &command, const Ditto &ditto) {
        const auto outcome = std::make_shared<First<std::pair<Json, std::shared_ptr<DittoError>>>>();
        auth_of(ditto).login(text(command, "token"), text(command, "provider"),
                             [outcome](std::unique_ptr<std::string> info, std::unique_ptr<DittoError> error) {
                                 outcome->set({info ? Json(*info) : Json(), std::move(error)});
                             });
        const auto result = outcome->await();
        if (result.second) {
            throw *result.second;
        }
        return {{"clientInfo", result.first}};
    }

    static void set_expiration_handler(const Json &command, const Ditto &ditto) {
        const auto calls = std::make_shared<std::size_t>(0);
        auth_of(ditto).set_expiration_handler([command, calls](const Ditto &database, std::uint32_t seconds_left) {
            const Json id = command.at("id");
            const auto report = [id, seconds_left](std::unique_ptr<std::string>, std::unique_ptr<DittoError> error) {
                write_message(id, "event",
                              {{"secondsLeft", seconds_left}, {"error", error ? Json(error->code()) : Json()}});
            };
            const Json &tokens = command.at("tokens");
            if (tokens.empty()) {
                report(nullptr, nullptr);
                return;
            }
            const Json &token = tokens.at(std::min((*calls)++, tokens.size() - 1));
            auth_of(database).login(token.get<std::string>(), text(command, "provider"), report);
        });
    }

    static std::shared_ptr<Observer> observe_presence(const Json &id, const Ditto &ditto) {
        return std::make_shared<Observer>(ditto.get_presence().observe([id](const PresenceGraph &graph) {
            Json remote = Json::array();
            for (const Peer &peer : graph.remote_peers) {
                remote.push_back(describe_peer(peer));
            }
            write_message(id, "event", {{"local", describe_peer(graph.local_peer)}, {"remote", remote}});
        }));
    }

    Json from_notation(Json value) {
        if (value.contains("$int")) {
            return std::stoll(text(value, "$int"));
        }
        if (value.contains("$float")) {
            const std::uint64_t bits = std::stoull(text(value, "$float"), nullptr, 16);
            double number = 0;
            std::memcpy(&number, &bits, sizeof number);
            return number;
        }
        if (value.contains("$bytes")) {
            return Json::binary(from_hex(text(value, "$bytes")));
        }
        if (value.contains("$float32")) {
            return std::stof(text(value, "$float32"));
        }
        if (value.contains("$wide")) {
            return std::stoull(text(value, "$wide"));
        }
        if (value.contains("$instant")) {
            const std::chrono::microseconds since_1970(std::stoll(text(value, "$instant")));
            const Json written = Timestamp::truncate(std::chrono::system_clock::time_point(since_1970));
            return written.get<Timestamp>(); // so that the scenarios cover reading too
        }
        if (value.contains("$attachment")) {
            return *find(value.at("$attachment")).attachment;
        }
        if (value.is_structured()) {
            for (Json &child : value) {
                child = from_notation(std::move(child));
            }
        }
        return value;
    }

    template <class Field, class Value> void keep(const Json &id, Field Object::*field, Value value) {
        const std::lock_guard<std::mutex> lock(mutex_);
        objects_[id.get<std::int64_t>()].*field = std::move(value);
    }

    Object find(const Json &id) {
        const std::lock_guard<std::mutex> lock(mutex_);
        return objects_.at(id.get<std::int64_t>());
    }

    std::mutex mutex_;
    std::map<std::int64_t, Object> objects_;
};

} // namespace

int main() {
    std::cin.tie(nullptr);
    Driver driver;
    std::list<std::future<void>> running;
    for (std::string line; std::getline(std::cin, line);) {
        running.remove_if([](const std::future<void> &command) {
            return command.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
        });
        running.push_back(std::async(std::launch::async, [&driver, line] { driver.answer(Json::parse(line)); }));
    }
    driver.stop();
}
