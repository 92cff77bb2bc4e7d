#include "ibid/sync.h"

#include "client.h"

#include <algorithm>
#include <future>

namespace ditto {
namespace {

std::string priority_name(SyncSubscriptionPriority priority) {
    switch (priority) {
    case SyncSubscriptionPriority::Normal:
        return "normal";
    case SyncSubscriptionPriority::High:
        return "high";
    case SyncSubscriptionPriority::Low:
        return "low";
    case SyncSubscriptionPriority::Bulk:
        return "bulk";
    }
    throw DittoError(std::to_string(static_cast<int>(priority)) + " is not a priority of a subscription",
                     "validation/invalid");
}

} // namespace

SyncSubscriptionOptions &SyncSubscriptionOptions::set_priority(SyncSubscriptionPriority priority) {
    priority_ = priority;
    has_priority_ = true;
    return *this;
}

const SyncSubscriptionPriority *SyncSubscriptionOptions::get_priority() const noexcept {
    return has_priority_ ? &priority_ : nullptr;
}

Sync::Sync(std::shared_ptr<detail::Database> database) : database_(std::move(database)) {}

void Sync::start() const { database_->call("sync.start"); }

void Sync::stop() const { database_->call("sync.stop"); }

bool Sync::is_active() const { return database_->call("sync.isActive").get<bool>(); }

void Sync::reconnect() const { database_->call("sync.reconnect"); }

std::shared_ptr<SyncSubscription> Sync::register_subscription(std::string query, nlohmann::json query_arguments,
                                                              SyncSubscriptionOptions options) const {
    detail::Json request = detail::statement_request(std::move(query), std::move(query_arguments));
    if (const SyncSubscriptionPriority *priority = options.get_priority()) {
        request["priority"] = priority_name(*priority);
    }
    const auto watch = std::make_shared<detail::Watch>(*database_);
    const auto subscription = std::make_shared<SyncSubscription>(watch);
    // The watch has no events. Its listener only owns the subscription until the watch ends.
    watch->start("sync.subscribe", std::move(request), {"subscription", 1, [subscription](detail::Json &) {}},
                 subscription);
    return subscription;
}

SyncSubscriptionSet Sync::get_subscriptions() const { return database_->handles<SyncSubscription>("sync.subscribe"); }

namespace {

/// Waits for the event true of a watch. Returns false after the timeout.
bool wait_for_true(detail::Database &database, const char *method, const detail::Json &arguments,
                   std::chrono::milliseconds timeout) {
    const auto watch = std::make_shared<detail::Watch>(database);
    const Observer cancels_on_return(watch);
    const auto arrival = std::make_shared<std::promise<void>>();
    std::future<void> arrived = arrival->get_future();
    detail::Listener listener("wait for sync", 1, [watch, arrival](detail::Json &has_arrived) {
        if (has_arrived.get<bool>()) {
            watch->cancel();
            arrival->set_value();
        }
    });
    listener.on_error = [arrival](const DittoError &error) { arrival->set_exception(std::make_exception_ptr(error)); };
    listener.calls_app = false;
    watch->start(method, arguments, std::move(listener));

    // A longer timeout, such as max(), would overflow the clock.
    const std::chrono::milliseconds century = std::chrono::hours(100 * 365 * 24);
    if (arrived.wait_for(std::min(timeout, century)) != std::future_status::ready) {
        return false;
    }
    arrived.get();
    return true;
}

} // namespace

bool Sync::wait_until_subscriptions_complete(std::chrono::milliseconds timeout) const {
    return wait_for_true(*database_, "sync.completion", detail::Json::object(), timeout);
}

bool Sync::wait_until_synced(std::uint64_t commit_id, std::chrono::milliseconds timeout,
                             const std::string &peer_key) const {
    return wait_for_true(*database_, "sync.arrival",
                         {{"commit", commit_id}, {"peerKey", detail::null_if_empty(peer_key)}}, timeout);
}

} // namespace ditto
