// Runs the app's callbacks.
//
// The library's listener thread only puts each message into the Mailbox of its call. A mailbox with messages occupies
// one thread of a pool, which grows whenever no thread is idle. So the callbacks of one call run in order, a blocked
// callback delays no other call, and the pool never has more busy threads than there are calls.
//
// No lock is held while the app's code runs, which includes the destructors of its captures. The threads are detached
// and share the ownership of what they use, so a callback may destroy any object of the SDK.
#pragma once

#include "codec.h"

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <signal.h>
#include <string>

namespace ditto {
namespace detail {

/// Blocks all signals of this thread but those of its own faults. A thread that starts meanwhile inherits that, and so
/// takes none of the signals that are sent to the process.
class BlockedSignals {
public:
    BlockedSignals();
    BlockedSignals(const BlockedSignals &) = delete;
    BlockedSignals &operator=(const BlockedSignals &) = delete;
    ~BlockedSignals();

#ifndef _WIN32
private:
    sigset_t before_{};
#endif
};

/// Starts the one thread of the pool that never ends, so that callbacks also run while no thread can start.
void start_callback_pool();

/// Returns whether this is a child of fork(). It has none of the SDK's threads, so it must wait for no callback, and
/// take no lock that one of them may have held.
bool is_forked();

/// Counts running callbacks, so that a thread can wait before it destroys what they use.
class Activity {
public:
    /// Adds to the number of callbacks, and to the number of those among them that are inside await_idle.
    void add(int running, int waiting);

    /// Waits until no callback runs. The wait is bounded, since the caller might hold a lock that a callback needs.
    ///
    /// A callback does not wait for callbacks that are waiting here too. So it neither waits for itself, nor do two
    /// that cancel each other.
    void await_idle(const char *operation);

private:
    std::mutex mutex_;
    std::condition_variable changed_;
    int running_ = 0;
    int waiting_ = 0;
};

struct Listener {
    /// @param kind names the callback in the log
    /// @param limit is the number of unread events beyond which the oldest is dropped
    Listener(std::string kind, std::size_t limit, std::function<void(Json &)> callback)
        : name(std::move(kind)), backlog(limit), on_event(std::move(callback)) {}

    std::string name;
    std::size_t backlog;

    /// Receives each event of a watch, or the reply to a request.
    std::function<void(Json &)> on_event;

    /// Receives the error that ends the call. If it is null, any error but the close of the database is logged.
    std::function<void(const DittoError &)> on_error;

    /// The app's callbacks stop once the process exits, since its static objects are being destroyed.
    bool calls_app = true;
};

struct Message {
    enum class Kind { event, reply, error };

    Kind kind;
    Slice cbor;
};

/// Passes the messages of one call to its listener, one at a time.
class Mailbox : public std::enable_shared_from_this<Mailbox> {
public:
    /// The group counts the running callbacks of the whole database.
    Mailbox(Listener listener, std::shared_ptr<Activity> group);

    /// Queues a message. A reply or an error is the last one.
    void post(Message message);

    /// Replaces all unread events with an error.
    void abort(Slice error);

    /// Drops the listener and all unread messages, and waits for a running callback.
    void close();

    bool is_closed() const;

    /// Logs that the app drops a registration, if that is active and has not had an event.
    void warn_if_unused() const;

    /// Counts this mailbox's callback in its own activity, its group's and that of the process.
    void count(int running, int waiting);

private:
    void drain();
    bool deliver_next();

    const std::shared_ptr<Activity> group_;
    Activity activity_;
    mutable std::mutex mutex_;

    /// Null once the mailbox is closed, or has delivered its last message.
    std::shared_ptr<const Listener> listener_;
    std::deque<Message> unread_;
    bool has_delivered_ = false;
    bool has_last_ = false;
    bool is_draining_ = false;
};

/// Throws unless the app has passed a function.
void require_callback(bool is_set, const char *operation);

} // namespace detail
} // namespace ditto
