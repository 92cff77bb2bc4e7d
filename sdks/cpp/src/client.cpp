#include "client.h"

#include "ibid.h"
#include "ibid/logger.h"

#include <cstring>
#include <exception>

namespace ditto {
namespace detail {
namespace {

Slice adopt(std::uint8_t *data, std::size_t size) { return {std::shared_ptr<std::uint8_t>(data, ibid_free), size}; }

/// Takes over the bytes that a function of the library has returned, and throws them if they are an error.
Slice checked(std::int32_t status, const ibid_bytes &answer) {
    Slice bytes = adopt(answer.data, answer.length);
    if (status == IBID_ERROR) {
        throw_error(decode(bytes));
    }
    return bytes;
}

/// Like checked. The library rejects a string that is not UTF-8 without its path, so only a failure pays for finding
/// it.
Slice checked(std::int32_t status, const ibid_bytes &answer, const Json &request) {
    try {
        return checked(status, answer);
    } catch (const DittoError &) {
        require_utf8_arguments(request);
        throw;
    }
}

/// The functions that take no request report their error as JSON.
void check_json(std::int32_t status, const ibid_bytes &answer) {
    const Slice bytes = adopt(answer.data, answer.length);
    if (status == IBID_ERROR) {
        throw_error(Json::parse(bytes.data.get(), bytes.data.get() + bytes.size));
    }
}

Bytes encode_request(const Json &request) {
    constexpr std::size_t USUAL_REQUEST_BYTES = 256;
    Bytes cbor;
    if (!request.is_null()) {
        cbor.reserve(USUAL_REQUEST_BYTES);
        Json::to_cbor(request, cbor);
    }
    return cbor;
}

Json closed_error() { return {{"code", "store/closed"}, {"message", "The database is closed"}}; }

} // namespace

Client &Client::process() {
    static Client *const client = [] {
        const auto opened = std::make_shared<Client>();
        opened->open();
        return opened.get();
    }();
    return *client;
}

void Client::set_heap_limit(std::uint64_t bytes) {
    ibid_bytes error{};
    check_json(ibid_set_heap_limit(bytes, &error), error);
}

void Client::open() {
    start_callback_pool();
    std::unique_ptr<std::shared_ptr<Client>> context(new std::shared_ptr<Client>(shared_from_this()));
    ibid_bytes error{};
    check_json(ibid_queue_open(&queue_, &error), error);
    if (ibid_listen(queue_, on_message, context.get()) != IBID_REPLY) {
        close_queue();
        throw DittoError("Starting the thread that receives the library's messages failed");
    }
    context.release(); // The last message frees it.
}

void Client::close() {
    if (is_forked()) {
        return;
    }
    abort_calls();
    std::exception_ptr failure;
    {
        const std::lock_guard<std::mutex> lock(close_mutex_);
        try {
            call("database.close");
        } catch (const DittoError &error) {
            if (error.code() != "store/closed") {
                failure = std::current_exception();
            }
        }
        close_queue();
    }
    callbacks_->await_idle("Closing the database");
    if (failure) {
        std::rethrow_exception(failure);
    }
}

void Client::close_queue() const { ibid_queue_close(queue_); }

/// The library reports the close too, but perhaps only after close() has returned and the app has freed its captures.
void Client::abort_calls() {
    std::map<std::uint64_t, Call> calls;
    std::map<std::string, std::shared_ptr<Watch>> sole_watches;
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        is_closed_ = true;
        calls.swap(calls_);
        sole_watches.swap(sole_watches_);
    }
    const Slice error = share(encode_request(closed_error()));
    for (const auto &entry : calls) {
        entry.second.mailbox->abort(error);
    }
}

Json Client::call(const char *method, const Json &request) const {
    const Slice reply = call_undecoded(method, request);
    return reply.size == 0 ? Json() : decode(reply);
}

Slice Client::call_undecoded(const char *method, const Json &request) const {
    const Bytes cbor = encode_request(request);
    ibid_bytes answer{};
    return checked(ibid_call(queue_, method, cbor.data(), cbor.size(), &answer), answer, request);
}

void Client::notify(const char *method, const Json &request) const noexcept {
    try {
        call_undecoded(method, request);
    } catch (const std::exception &failure) {
        const auto *error = dynamic_cast<const DittoError *>(&failure);
        if (error == nullptr || error->code() != "store/closed") {
            Logger::e(std::string("The call ") + method + " has failed: " + failure.what());
        }
    }
}

void Client::request(const char *method, const Json &arguments, Listener listener) {
    const Bytes cbor = encode_request(arguments);
    const std::uint64_t id = next_id();
    add(id, {std::make_shared<Mailbox>(std::move(listener), callbacks_), method, {}});
    ibid_bytes answer{};
    const std::int32_t status = ibid_send(queue_, id, method, cbor.data(), cbor.size(), &answer);
    if (status != IBID_PENDING) {
        route(id,
              {status == IBID_REPLY ? Message::Kind::reply : Message::Kind::error, adopt(answer.data, answer.length)});
    }
}

std::shared_ptr<Watch> Client::watch(const char *method, Listener listener) {
    const auto started = std::make_shared<Watch>(*this);
    started->start(method, nullptr, std::move(listener));
    return started;
}

void Client::replace_watch(const char *method, Listener listener) {
    // The new watch starts first, so that no question of the engine finds the app without a handler.
    std::shared_ptr<Watch> other = listener.on_event ? watch(method, std::move(listener)) : nullptr;
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        if (!is_closed_) {
            sole_watches_[method].swap(other);
        }
    }
    if (other) {
        other->cancel();
    }
}

std::uint64_t Client::next_id() { return ++last_id_; }

void Client::on_message(void *context, std::uint64_t id, std::int32_t status, std::uint8_t *data, std::size_t size) {
    auto *client = static_cast<std::shared_ptr<Client> *>(context);
    try {
        Slice cbor = adopt(data, size);
        if (status == IBID_CLOSED) {
            delete client;
        } else if (status == IBID_EVENT) {
            (*client)->route(id, {Message::Kind::event, std::move(cbor)});
        } else {
            (*client)->route(id, {status == IBID_REPLY ? Message::Kind::reply : Message::Kind::error, std::move(cbor)});
        }
    } catch (const std::exception &failure) {
        Logger::e(std::string("A message of the library was lost: ") + failure.what());
    }
}

void Client::add(std::uint64_t id, Call call) {
    if (is_forked()) {
        throw_error(closed_error());
    }
    const std::lock_guard<std::mutex> lock(mutex_);
    if (is_closed_) {
        throw_error(closed_error());
    }
    calls_.emplace(id, std::move(call));
}

void Client::remove(std::uint64_t id) {
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        if (calls_.erase(id) == 0) {
            return;
        }
    }
    ibid_cancel(queue_, id);
}

void Client::route(std::uint64_t id, Message message) {
    std::shared_ptr<Mailbox> mailbox;
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        const auto found = calls_.find(id);
        if (found == calls_.end()) {
            return;
        }
        mailbox = found->second.mailbox;
    }
    const bool is_last = message.kind != Message::Kind::event;
    mailbox->post(std::move(message));
    if (is_last) {
        // Only now, so that a concurrent close() either aborts the call or waits for its callback.
        const std::lock_guard<std::mutex> lock(mutex_);
        calls_.erase(id);
    }
}

std::vector<std::weak_ptr<void>> Client::untyped_handles(const char *method) const {
    std::vector<std::weak_ptr<void>> result;
    const std::lock_guard<std::mutex> lock(mutex_);
    for (const auto &entry : calls_) {
        if (std::strcmp(entry.second.method, method) == 0) {
            result.push_back(entry.second.handle);
        }
    }
    return result;
}

Watch::Watch(Client &client) : client_(client.shared_from_this()), id_(client.next_id()) {}

void Watch::start(const char *method, const Json &request, Listener listener, std::weak_ptr<void> handle) {
    const Bytes cbor = encode_request(request);
    mailbox_ = std::make_shared<Mailbox>(std::move(listener), client_->callbacks_);
    try {
        client_->add(id_, {mailbox_, method, std::move(handle)});
        ibid_bytes error{};
        checked(ibid_watch(client_->queue_, id_, method, cbor.data(), cbor.size(), &error), error, request);
    } catch (...) {
        cancel();
        throw;
    }
}

void Watch::cancel() const {
    if (is_forked()) {
        return;
    }
    client_->remove(id_);
    if (mailbox_) {
        mailbox_->close();
    }
}

bool Watch::has_ended() const { return is_forked() || !mailbox_ || mailbox_->is_closed(); }

void Watch::warn_if_unused() const {
    if (!has_ended()) {
        mailbox_->warn_if_unused();
    }
}

} // namespace detail
} // namespace ditto
