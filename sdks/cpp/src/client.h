// The SDK's side of the C interface. Only client.cpp calls the library.
#pragma once

#include "callbacks.h"
#include "codec.h"
#include "ibid/config.h"

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

namespace ditto {
namespace detail {

class Watch;

/// One queue of the library, with the calls that await its messages.
class Client : public std::enable_shared_from_this<Client> {
public:
    /// Returns the client for the calls that need no database. It is never closed.
    static Client &process();

    static void set_heap_limit(std::uint64_t bytes);

    /// Opens the queue. The listener thread then keeps this object alive until close().
    void open();

    /// Closes the database and the queue, ends all calls, and waits for their callbacks.
    void close();

    /// Closes only the queue, after a failed open.
    void close_queue() const;

    /// Runs a request on this thread, and throws its error.
    Json call(const char *method, const Json &request = nullptr) const;
    Slice call_undecoded(const char *method, const Json &request) const;

    /// Runs a request for a destructor or a signal, and logs its error. After the close it does nothing.
    void notify(const char *method, const Json &request) const noexcept;

    /// Starts a request whose answer goes to the listener.
    void request(const char *method, const Json &arguments, Listener listener);

    /// Starts a watch without arguments.
    std::shared_ptr<Watch> watch(const char *method, Listener listener);

    /// Cancels the watch that the method had, and keeps a new one if the listener has a callback.
    void replace_watch(const char *method, Listener listener);

    /// Returns the public objects of the active watches of a method.
    template <class Handle> std::set<std::shared_ptr<Handle>> handles(const char *method) const {
        std::set<std::shared_ptr<Handle>> result;
        for (const auto &weak : untyped_handles(method)) {
            if (const auto handle = weak.lock()) {
                result.insert(std::static_pointer_cast<Handle>(handle));
            }
        }
        return result;
    }

    std::uint64_t next_id();

private:
    friend class Watch;

    struct Call {
        std::shared_ptr<Mailbox> mailbox;
        const char *method;
        std::weak_ptr<void> handle;
    };

    static void on_message(void *context, std::uint64_t id, std::int32_t status, std::uint8_t *data, std::size_t size);

    void add(std::uint64_t id, Call call);
    void remove(std::uint64_t id);
    void route(std::uint64_t id, Message message);
    void abort_calls();
    std::vector<std::weak_ptr<void>> untyped_handles(const char *method) const;

    std::uint64_t queue_ = 0;
    std::atomic<std::uint64_t> last_id_{0};
    const std::shared_ptr<Activity> callbacks_ = std::make_shared<Activity>();

    /// Makes a second close() wait until the first one has unlocked the folder.
    std::mutex close_mutex_;

    mutable std::mutex mutex_;
    bool is_closed_ = false;
    std::map<std::uint64_t, Call> calls_;
    std::map<std::string, std::shared_ptr<Watch>> sole_watches_;
};

/// A watch of the library. It has an id before it starts, so that its listener can refer to it.
class Watch {
public:
    explicit Watch(Client &client);

    std::uint64_t id() const { return id_; }

    /// Starts the watch, or throws its error. Call this once, before another thread gets the watch.
    /// @param handle is what Client::handles lists
    void start(const char *method, const Json &request, Listener listener, std::weak_ptr<void> handle = {});

    /// Ends the watch, and waits for its running callback.
    void cancel() const;

    bool has_ended() const;

    /// Logs that the app drops the watch, if that has not had an event.
    void warn_if_unused() const;

private:
    const std::shared_ptr<Client> client_;
    const std::uint64_t id_;
    std::shared_ptr<Mailbox> mailbox_;
};

/// What all objects of one open database share.
struct Database : Client {
    DittoConfig config;
    std::string directory;

    /// Makes each update of the transport configuration atomic.
    std::recursive_mutex transport_mutex;
};

} // namespace detail
} // namespace ditto
