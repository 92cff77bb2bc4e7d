#include "callbacks.h"

#include "ibid/logger.h"

#include <atomic>
#include <cassert>
#include <chrono>
#include <cstdlib>
#include <system_error>
#include <thread>

#ifndef _WIN32
#include <pthread.h>
#endif

namespace ditto {
namespace detail {
namespace {

constexpr int CALLBACK_WAIT_SECONDS = 5;
constexpr int THREAD_IDLE_SECONDS = 10;

/// The mailbox whose callback runs on this thread.
thread_local Mailbox *draining = nullptr;

std::atomic<bool> has_forked{false};

class CallbackPool {
public:
    /// The pool is never destroyed, since its threads run until the process ends.
    static CallbackPool &instance() {
        static CallbackPool *const pool = new CallbackPool();
        return *pool;
    }

    void start() {
        const std::lock_guard<std::mutex> lock(mutex_);
        if (!has_lasting_thread_) {
            start_thread(Lifetime::lasting);
            has_lasting_thread_ = true;
        }
    }

    void post(std::function<void()> job) {
        // The later this is registered, the more of the app's static objects outlive it.
        static const int registration = std::atexit(stop_at_exit);
        static_cast<void>(registration);
        std::unique_lock<std::mutex> lock(mutex_);
        jobs_.push_back(std::move(job));
        has_job_.notify_one();
        grow_if_needed(lock);
    }

    bool is_exiting() const { return is_exiting_; }

    Activity &activity() { return activity_; }

private:
    enum class Lifetime { lasting, until_idle };

    CallbackPool() {
#ifndef _WIN32
        pthread_atfork(nullptr, nullptr, [] { has_forked = true; });
#endif
    }

    static void stop_at_exit() {
        if (!is_forked()) {
            instance().is_exiting_ = true;
            instance().activity_.await_idle("The exit of the process");
        }
    }

    void start_thread(Lifetime lifetime) {
        try {
            const BlockedSignals blocked;
            std::thread(&CallbackPool::work, this, lifetime).detach();
            idle_++;
        } catch (const std::system_error &failure) {
            throw DittoError(std::string("The system has no thread left for callbacks: ") + failure.what(),
                             "store/backend");
        }
    }

    /// Threads start one after the other, so that a burst of quick callbacks needs only a few.
    void grow_if_needed(std::unique_lock<std::mutex> &lock) {
        if (jobs_.empty() || idle_ > 0) {
            return;
        }
        try {
            start_thread(Lifetime::until_idle);
        } catch (const DittoError &failure) {
            lock.unlock();
            Logger::e(std::string("A callback waits for another one. ") + failure.what());
            lock.lock();
        }
    }

    void work(Lifetime lifetime) {
        const std::chrono::seconds idle_limit(THREAD_IDLE_SECONDS);
        std::unique_lock<std::mutex> lock(mutex_);
        const auto has_job = [this] { return !jobs_.empty(); };
        while (lifetime == Lifetime::lasting || has_job_.wait_for(lock, idle_limit, has_job)) {
            has_job_.wait(lock, has_job);
            std::function<void()> job = std::move(jobs_.front());
            jobs_.pop_front();
            idle_--;
            grow_if_needed(lock);
            lock.unlock();
            job();
            job = nullptr;
            lock.lock();
            idle_++;
        }
        idle_--;
    }

    std::mutex mutex_;
    std::condition_variable has_job_;
    std::deque<std::function<void()>> jobs_;

    /// The threads that are starting, or waiting for a job.
    int idle_ = 0;
    bool has_lasting_thread_ = false;
    Activity activity_;
    std::atomic<bool> is_exiting_{false};
};

void dispatch(const Listener &listener, const Message &message) {
    Json body = decode(message.cbor);
    if (message.kind != Message::Kind::error) {
        listener.on_event(body);
    } else if (listener.on_error) {
        listener.on_error(error_from(body));
    } else if (text(body, "code") != "store/closed") {
        Logger::e("The " + listener.name + " has ended: " + text(body, "message"));
    }
}

} // namespace

#ifdef _WIN32
// Windows sends no signal to an existing thread.
BlockedSignals::BlockedSignals() = default;
BlockedSignals::~BlockedSignals() = default;
#else
BlockedSignals::BlockedSignals() {
    sigset_t blocked;
    sigfillset(&blocked);
    for (const int fault : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP}) {
        sigdelset(&blocked, fault);
    }
    pthread_sigmask(SIG_BLOCK, &blocked, &before_);
}

BlockedSignals::~BlockedSignals() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }
#endif

void start_callback_pool() {
    if (!is_forked()) {
        CallbackPool::instance().start();
    }
}

bool is_forked() { return has_forked; }

void Activity::add(int running, int waiting) {
    const std::lock_guard<std::mutex> lock(mutex_);
    running_ += running;
    waiting_ += waiting;
    assert(0 <= waiting_ && waiting_ <= running_);
    changed_.notify_all();
}

void Activity::await_idle(const char *operation) {
    Mailbox *const caller = draining;
    if (caller != nullptr) {
        caller->count(0, 1);
    }
    std::unique_lock<std::mutex> lock(mutex_);
    const bool is_idle = changed_.wait_for(lock, std::chrono::seconds(CALLBACK_WAIT_SECONDS),
                                           [&] { return running_ == (caller != nullptr ? waiting_ : 0); });
    lock.unlock();
    if (caller != nullptr) {
        caller->count(0, -1);
    }
    if (!is_idle) {
        Logger::w(std::string(operation) + " no longer waits for a callback that has not returned within " +
                  std::to_string(CALLBACK_WAIT_SECONDS) + " seconds. Does the caller hold a lock that it needs?");
    }
}

Mailbox::Mailbox(Listener listener, std::shared_ptr<Activity> group)
    : group_(std::move(group)), listener_(std::make_shared<Listener>(std::move(listener))) {}

void Mailbox::post(Message message) {
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        if (!listener_ || has_last_) {
            return;
        }
        has_last_ = message.kind != Message::Kind::event;
        if (!has_last_ && unread_.size() >= listener_->backlog) {
            unread_.pop_front();
        }
        unread_.push_back(std::move(message));
        if (is_draining_) {
            return;
        }
        is_draining_ = true;
        count(1, 0);
    }
    const auto self = shared_from_this();
    CallbackPool::instance().post([self] { self->drain(); });
}

void Mailbox::abort(Slice error) {
    post({Message::Kind::error, std::move(error)});
    const std::lock_guard<std::mutex> lock(mutex_);
    while (unread_.size() > 1) {
        unread_.pop_front();
    }
}

void Mailbox::close() {
    std::shared_ptr<const Listener> dropped;
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        dropped.swap(listener_);
        unread_.clear();
    }
    activity_.await_idle("Cancelling");
}

bool Mailbox::is_closed() const {
    const std::lock_guard<std::mutex> lock(mutex_);
    return !listener_ || has_last_;
}

void Mailbox::warn_if_unused() const {
    std::unique_lock<std::mutex> lock(mutex_);
    if (listener_ && listener_->calls_app && !has_delivered_ && !has_last_) {
        const std::string name = listener_->name;
        lock.unlock();
        Logger::w("The " + name + " was dropped before its first result, which cancels it. Keep it in a variable");
    }
}

void Mailbox::count(int running, int waiting) {
    activity_.add(running, waiting);
    group_->add(running, waiting);
    CallbackPool::instance().activity().add(running, waiting);
}

void Mailbox::drain() {
    draining = this;
    while (deliver_next()) {
    }
    draining = nullptr;
    count(-1, 0);
}

bool Mailbox::deliver_next() {
    std::unique_lock<std::mutex> lock(mutex_);
    if (unread_.empty()) {
        is_draining_ = false;
        return false;
    }
    const Message message = std::move(unread_.front());
    unread_.pop_front();
    has_delivered_ = true;
    const std::shared_ptr<const Listener> listener = listener_;
    if (message.kind != Message::Kind::event) {
        listener_.reset();
    }
    lock.unlock();
    try {
        if (!listener->calls_app || !CallbackPool::instance().is_exiting()) {
            dispatch(*listener, message);
        }
    } catch (const std::exception &failure) {
        Logger::e("The callback of the " + listener->name + " has thrown: " + failure.what());
    } catch (...) {
        Logger::e("The callback of the " + listener->name + " has thrown something that is no std::exception");
    }
    return true;
}

void require_callback(bool is_set, const char *operation) {
    if (!is_set) {
        throw DittoError(std::string(operation) + " needs a function, but got null", "validation/invalid");
    }
}

} // namespace detail
} // namespace ditto
