/// @file
/// The handle of a registered callback.
#pragma once

#include <memory>

/// @cond INTERNAL
// Marks a function whose result is an observer. GCC has the attribute before C++17 too.
#if defined(__clang__)
#define IBID_NODISCARD __attribute__((warn_unused_result))
#elif __cplusplus >= 201703L || __GNUC__ >= 7
#define IBID_NODISCARD [[nodiscard]]
#else
#define IBID_NODISCARD
#endif
/// @endcond

namespace ditto {

/// @cond INTERNAL
namespace detail {
struct Database;
class Watch;
} // namespace detail
/// @endcond

/// Keeps a callback registered. Destroying the observer cancels it, and logs a warning if it has not been called.
class Observer {
public:
    /// Creates an observer that is cancelled already.
    Observer() = default;
    /// @cond INTERNAL
    explicit Observer(std::shared_ptr<detail::Watch> watch);
    Observer(const Observer &) = delete;
    Observer &operator=(const Observer &) = delete;
    /// @endcond

    /// Takes over the other observer's registration.
    Observer(Observer &&other) noexcept = default;

    /// Cancels this observer's registration, and takes over the other's.
    Observer &operator=(Observer &&other) noexcept;

    ~Observer();

    /// Ends the registration, so that no new call starts. Cancelling twice does nothing.
    ///
    /// This waits up to 5 seconds for a call that is running, so that the callback's captures may be destroyed
    /// afterwards. Do not hold a lock that the callback needs. A callback may cancel its own observer.
    void cancel() noexcept;

    /// The same as cancel().
    void stop() noexcept;

    /// Returns whether the observer is cancelled, or its database closed.
    bool is_cancelled() const;

private:
    std::shared_ptr<detail::Watch> watch_;
};

} // namespace ditto
