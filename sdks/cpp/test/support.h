// What the tests share. They run in an empty working folder.
#pragma once

#include "Ibid.h"

#include <condition_variable>
#include <deque>
#include <doctest/doctest.h>
#include <filesystem>
#include <mutex>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

using namespace ditto;
using Json = nlohmann::json;

/// The deadline of everything that must happen.
constexpr std::chrono::seconds LIMIT(60);

/// Passes values from callbacks to a test. Copies share the values, so a late callback finds nothing destroyed.
template <class T> class Channel {
public:
    void put(T value) const {
        const std::lock_guard lock(state_->mutex);
        state_->values.push_back(std::move(value));
        state_->changed.notify_all();
    }

    T take() const {
        std::unique_lock lock(state_->mutex);
        if (!state_->changed.wait_for(lock, LIMIT, [this] { return !state_->values.empty(); })) {
            throw std::runtime_error("No value has arrived");
        }
        T value = std::move(state_->values.front());
        state_->values.pop_front();
        return value;
    }

    /// Skips values until the expected one arrives.
    void await(const T &expected) const {
        while (take() != expected) {
        }
    }

    bool is_empty() const {
        const std::lock_guard lock(state_->mutex);
        return state_->values.empty();
    }

private:
    struct State {
        std::mutex mutex;
        std::condition_variable changed;
        std::deque<T> values;
    };

    std::shared_ptr<State> state_ = std::make_shared<State>();
};

using Numbers = Channel<std::size_t>;
using Texts = Channel<std::string>;

/// A port on the loopback interface that accepts connections, and never answers.
class SilentPort {
public:
    SilentPort() : socket_(socket(AF_INET, SOCK_STREAM, 0)) {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t size = sizeof address;
        auto *generic = reinterpret_cast<sockaddr *>(&address);
        if (bind(socket_, generic, size) != 0 || listen(socket_, 8) != 0 || getsockname(socket_, generic, &size) != 0) {
            throw std::runtime_error("Opening a port failed");
        }
        number = ntohs(address.sin_port);
    }
    SilentPort(const SilentPort &) = delete;
    SilentPort &operator=(const SilentPort &) = delete;
    ~SilentPort() { close(socket_); }

    std::uint16_t number;

private:
    int socket_;
};

/// Returns the configuration of a new folder.
inline DittoConfig new_config() {
    static int count = 0;
    const auto folder = std::filesystem::absolute("database-" + std::to_string(++count));
    return DittoConfig::default_config().set_persistence_directory(folder);
}

/// Opens a database that stays off the network.
inline std::shared_ptr<Ditto> open_database(const DittoConfig &config = new_config()) {
    auto ditto = Ditto::open(config);
    ditto->set_transport_config(TransportConfig());
    return ditto;
}

inline QueryResult insert_car(const Store &store, const Json &car) {
    return store.execute("INSERT INTO cars DOCUMENTS (:car)", {{"car", car}});
}

inline std::shared_ptr<StoreObserver> count_cars(const Store &store, const Numbers &counts) {
    return store.register_observer("SELECT * FROM cars",
                                   [counts](const auto &result) { counts.put(result.item_count()); });
}

/// Returns the code of the error that the function throws.
inline std::string code_of(const std::function<void()> &function) {
    try {
        function();
    } catch (const DittoError &error) {
        return error.code();
    }
    return "no error";
}

#define CHECK_FAILS(code, ...) CHECK(code_of([&] { static_cast<void>(__VA_ARGS__); }) == code)
