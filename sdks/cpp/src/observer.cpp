#include "ibid/observer.h"

#include "client.h"

namespace ditto {

Observer::Observer(std::shared_ptr<detail::Watch> watch) : watch_(std::move(watch)) {}

Observer &Observer::operator=(Observer &&other) noexcept {
    Observer former(std::move(other));
    watch_.swap(former.watch_);
    return *this;
}

Observer::~Observer() {
    if (watch_) {
        watch_->warn_if_unused();
    }
    cancel();
}

void Observer::cancel() noexcept {
    // The copy outlives this object, whose last reference may be a capture of the callback.
    if (const std::shared_ptr<detail::Watch> watch = watch_) {
        watch->cancel();
    }
}

void Observer::stop() noexcept { cancel(); }

bool Observer::is_cancelled() const { return !watch_ || watch_->has_ended(); }

} // namespace ditto
