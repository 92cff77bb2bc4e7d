/// @file
/// Logins at a server.
#pragma once

#include "ibid/error.h"
#include "ibid/observer.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace ditto {

class Ditto;

/// Who is logged in.
class AuthenticationStatus {
public:
    /// Creates the status without a login.
    AuthenticationStatus() = default;

    /// Creates any status.
    AuthenticationStatus(bool is_authenticated, std::string user_id)
        : is_authenticated_(is_authenticated), user_id_(std::move(user_id)) {}

    /// Returns whether a user is logged in.
    bool is_authenticated() const { return is_authenticated_; }

    /// Returns the user, or an empty string.
    std::string get_user_id() const { return user_id_; }

private:
    bool is_authenticated_ = false;
    std::string user_id_;
};

/// Receives the outcome of a login: the provider's JSON for the app, and the error. Either may be null.
using LoginHandler = std::function<void(std::unique_ptr<std::string>, std::unique_ptr<DittoError>)>;

/// Is expected to log in. It gets the database, for the time of the call, and the seconds until the login expires.
using AuthenticationExpirationHandler = std::function<void(Ditto &, std::uint32_t)>;

/// Logs in at the server of a database. A login outlasts a restart.
class Authenticator {
public:
    /// @cond INTERNAL
    explicit Authenticator(std::shared_ptr<detail::Database> database);
    /// @endcond

    /// Returns the provider of `ibid serve --dev-token`.
    static std::string get_development_provider();

    /// Sets the handler that logs in, or removes it if it is null.
    ///
    /// While sync is active, it is called every 5 seconds until a user is logged in, and again at half of the login's
    /// lifetime.
    void set_expiration_handler(AuthenticationExpirationHandler handler) const;

    /// Starts a login, and returns at once. The handler is called once, when the login is in effect or has failed.
    /// Without a handler, a failure is logged.
    void login(const std::string &token, const std::string &provider, LoginHandler handler = nullptr) const;

    /// Stops sync, discards the login, and then runs `cleanup`. Documents and undelivered work stay.
    void logout(const std::function<void(Ditto &)> &cleanup = nullptr) const;

    /// Remembers the present login and its renewals under a PIN or key, so that its user can return by `switch_to`.
    void remember(const std::string &secret) const;

    /// Works like `logout`, but keeps the user's remembered login.
    void lock() const;

    /// Changes to a remembered user, without the server, and blocks until that login is in effect. Start sync again if
    /// a lock has stopped it. A wrong secret throws, and the tenth in a row erases the login.
    void switch_to(const std::string &user_id, const std::string &secret) const;

    /// Returns the users to whom `switch_to` can change, in ascending order.
    std::vector<std::string> get_remembered_users() const;

    /// Returns who is logged in.
    AuthenticationStatus get_status() const;

    /// Reports the status, at once and after each change, while the app keeps the observer.
    IBID_NODISCARD std::shared_ptr<Observer> observe_status(std::function<void(AuthenticationStatus)> callback) const;

private:
    std::shared_ptr<detail::Database> database_;
};

} // namespace ditto
