#include "ibid/auth.h"

#include "client.h"
#include "ibid/ditto.h"
#include "ibid/logger.h"

#include <algorithm>
#include <limits>

namespace ditto {
namespace {

constexpr std::size_t STATUS_BACKLOG = 16;

/// One call of the expiration handler. A login is asynchronous, so the call counts as finished only when the handler
/// has returned and each login that it has started has ended. They share this object.
struct Renewal {
    Renewal(std::shared_ptr<detail::Database> owner, std::int64_t number)
        : database(std::move(owner)), question(number) {}
    Renewal(const Renewal &) = delete;
    Renewal &operator=(const Renewal &) = delete;
    ~Renewal() { database->notify("auth.handled", {{"question", question}}); }

    const std::shared_ptr<detail::Database> database;
    const std::int64_t question;
};

/// The renewal whose handler runs on this thread.
thread_local const std::shared_ptr<Renewal> *running_renewal = nullptr;

struct RenewalScope {
    explicit RenewalScope(const std::shared_ptr<Renewal> *renewal) { running_renewal = renewal; }
    RenewalScope(const RenewalScope &) = delete;
    RenewalScope &operator=(const RenewalScope &) = delete;
    ~RenewalScope() { running_renewal = nullptr; }
};

std::uint32_t whole_seconds(std::int64_t milliseconds) {
    const std::int64_t most = std::numeric_limits<std::uint32_t>::max();
    return static_cast<std::uint32_t>(std::min((milliseconds + 999) / 1000, most));
}

AuthenticationStatus status_from(const detail::Json &status) {
    return AuthenticationStatus(status.at("isAuthenticated").get<bool>(), detail::text(status, "userID"));
}

void log_failed_login(std::unique_ptr<std::string>, std::unique_ptr<DittoError> error) {
    if (error) {
        Logger::w(std::string("The login has failed: ") + error->what());
    }
}

} // namespace

Authenticator::Authenticator(std::shared_ptr<detail::Database> database) : database_(std::move(database)) {}

std::string Authenticator::get_development_provider() { return "__playgroundProvider"; }

void Authenticator::set_expiration_handler(AuthenticationExpirationHandler handler) const {
    const auto database = database_;
    detail::Listener listener("expiration handler", 1, nullptr);
    if (handler) {
        listener.on_event = [database, handler](detail::Json &event) {
            const auto renewal = std::make_shared<Renewal>(database, event.at("question").get<std::int64_t>());
            const RenewalScope scope(&renewal);
            Ditto borrowed(database, Ditto::Role::borrower);
            handler(borrowed, whole_seconds(event.at("leftMs").get<std::int64_t>()));
        };
    }
    database->replace_watch("auth.handler", std::move(listener));
}

void Authenticator::login(const std::string &token, const std::string &provider, LoginHandler handler) const {
    const auto database = database_;
    const std::shared_ptr<Renewal> renewal = running_renewal != nullptr ? *running_renewal : nullptr;
    const auto report = std::make_shared<LoginHandler>(handler ? std::move(handler) : LoginHandler(log_failed_login));
    detail::Listener listener("login", 1, [report, renewal](detail::Json &outcome) {
        const detail::Json &info = outcome["clientInfo"];
        const detail::Json &error = outcome["error"];
        std::unique_ptr<std::string> client_info(info.is_null() ? nullptr : new std::string(info.get<std::string>()));
        std::unique_ptr<DittoError> failure(error.is_null() ? nullptr : new DittoError(detail::error_from(error)));
        (*report)(std::move(client_info), std::move(failure));
    });
    listener.on_error = [report](const DittoError &error) {
        (*report)(nullptr, std::unique_ptr<DittoError>(new DittoError(error)));
    };
    database->request("auth.login", {{"token", token}, {"provider", provider}}, std::move(listener));
}

void Authenticator::logout(const std::function<void(Ditto &)> &cleanup) const {
    Ditto borrowed(database_, Ditto::Role::borrower);
    database_->call("auth.logout");
    if (cleanup) {
        cleanup(borrowed);
    }
}

void Authenticator::remember(const std::string &secret) const {
    database_->call("auth.remember", {{"secret", secret}});
}

void Authenticator::lock() const { database_->call("auth.lock"); }

void Authenticator::switch_to(const std::string &user_id, const std::string &secret) const {
    database_->call("auth.switchTo", {{"userID", user_id}, {"secret", secret}});
}

std::vector<std::string> Authenticator::get_remembered_users() const {
    return database_->call("auth.rememberedUsers").get<std::vector<std::string>>();
}

AuthenticationStatus Authenticator::get_status() const { return status_from(database_->call("auth.status")); }

std::shared_ptr<Observer> Authenticator::observe_status(std::function<void(AuthenticationStatus)> callback) const {
    detail::require_callback(callback != nullptr, "observe_status");
    return std::make_shared<Observer>(
        database_->watch("auth.observe", {"login status observer", STATUS_BACKLOG,
                                          [callback](detail::Json &status) { callback(status_from(status)); }}));
}

} // namespace ditto
