#include "ibid/store.h"

#include "client.h"
#include "ibid/logger.h"

namespace ditto {
namespace {

/// Marks this thread while the function of a read-write transaction runs on it. The engine cannot tell a nested write,
/// which would wait for its own transaction, from the write of another thread.
class WritingScope {
public:
    explicit WritingScope(const detail::Database *database) : database_(database), outer_(innermost) {
        innermost = this;
    }
    WritingScope(const WritingScope &) = delete;
    WritingScope &operator=(const WritingScope &) = delete;
    ~WritingScope() { innermost = outer_; }

    static void mark_if_nested(const detail::Database &database, detail::Json &request) {
        for (const WritingScope *scope = innermost; scope != nullptr; scope = scope->outer_) {
            if (scope->database_ == &database) {
                request["isNested"] = true;
            }
        }
    }

private:
    static thread_local const WritingScope *innermost;

    const detail::Database *database_;
    const WritingScope *outer_;
};

thread_local const WritingScope *WritingScope::innermost = nullptr;

/// The listener of an observer. It applies each patch to the previous result, and passes the new one to the app.
class ObserverListener {
public:
    /// A patch follows only a signal, so only the errors of a failing query can pile up.
    static constexpr std::size_t BACKLOG = 16;

    ObserverListener(std::shared_ptr<detail::Database> database, std::uint64_t id, std::string query,
                     StoreObservationHandlerWithSignalNext handler)
        : database_(std::move(database)), id_(id), query_(std::move(query)), handler_(std::move(handler)) {}

    void operator()(detail::Json &event) {
        if (event["error"].is_object()) {
            Logger::e("The query of an observer has failed, and runs again after the next change: " + query_ + ": " +
                      detail::text(event["error"], "message"));
            return;
        }
        apply(event);
        const SignalNext signal_next = new_signal();
        try {
            handler_(QueryResult(rows_), signal_next);
        } catch (...) {
            signal_next();
            throw;
        }
    }

private:
    void apply(detail::Json &patch) {
        std::vector<QueryResultItem> pool;
        if (patch.at("base").get<std::size_t>() > 0) {
            pool.swap(rows_);
        }
        for (const detail::Slice &row : detail::split_rows(detail::share(std::move(patch.at("rows").get_binary())))) {
            // Each row gets its own buffer, since one row that stays would otherwise keep its whole patch in memory.
            pool.emplace_back(detail::share(detail::Bytes(row.data.get(), row.data.get() + row.size)).data, row.size);
        }
        rows_.clear();
        rows_.reserve(pool.size());
        const detail::Json &runs = patch.at("runs");
        for (std::size_t run = 0; run < runs.size(); run += 2) {
            const auto start = runs.at(run).get<std::size_t>();
            const auto end = start + runs.at(run + 1).get<std::size_t>();
            for (std::size_t i = start; i < end; i++) {
                rows_.push_back(std::move(pool.at(i)));
            }
        }
    }

    SignalNext new_signal() const {
        const auto is_sent = std::make_shared<std::atomic<bool>>(false);
        const auto database = database_;
        const std::uint64_t id = id_;
        return [is_sent, database, id] {
            if (!is_sent->exchange(true)) {
                database->notify("store.next", {{"observer", id}});
            }
        };
    }

    std::shared_ptr<detail::Database> database_;
    std::uint64_t id_;
    std::string query_;
    StoreObservationHandlerWithSignalNext handler_;
    std::vector<QueryResultItem> rows_;
};

} // namespace

Store::Store(std::shared_ptr<detail::Database> database) : database_(std::move(database)) {}

QueryResult Store::execute(std::string query, nlohmann::json query_arguments) const {
    detail::Json request = detail::statement_request(std::move(query), std::move(query_arguments));
    WritingScope::mark_if_nested(*database_, request);
    return detail::decode_result(database_->call_undecoded("store.execute", request), nullptr);
}

void Store::execute_transaction(const TransactionOptions &options,
                                const std::function<void(Transaction &)> &work) const {
    detail::require_callback(work != nullptr, "execute_transaction");
    Transaction transaction(*this, options);
    {
        const WritingScope scope(options.get_read_only() ? nullptr : database_.get());
        work(transaction);
    }
    transaction.commit();
}

void Store::execute_transaction(const std::function<void(Transaction &)> &work) const {
    execute_transaction(TransactionOptions(), work);
}

std::shared_ptr<StoreObserver> Store::register_observer(std::string query, nlohmann::json query_arguments,
                                                        StoreObservationHandlerWithSignalNext handler) const {
    detail::require_callback(handler != nullptr, "register_observer");
    // The first callback may destroy this store before the registration has returned.
    const auto database = database_;
    detail::Json request = detail::statement_request(query, std::move(query_arguments));
    WritingScope::mark_if_nested(*database, request);
    const auto watch = std::make_shared<detail::Watch>(*database);
    const auto observer = std::make_shared<StoreObserver>(watch);
    std::string name = "observer of `" + query + "`";
    ObserverListener listener(database, watch->id(), std::move(query), std::move(handler));
    watch->start("store.observe", request, {std::move(name), ObserverListener::BACKLOG, std::move(listener)}, observer);
    return observer;
}

std::shared_ptr<StoreObserver> Store::register_observer(std::string query, nlohmann::json query_arguments,
                                                        StoreObservationHandler handler) const {
    detail::require_callback(handler != nullptr, "register_observer");
    return register_observer(std::move(query), std::move(query_arguments),
                             [handler](QueryResult result, const SignalNext &signal_next) {
                                 handler(std::move(result));
                                 signal_next();
                             });
}

std::shared_ptr<StoreObserver> Store::register_observer(std::string query, StoreObservationHandler handler) const {
    return register_observer(std::move(query), nullptr, std::move(handler));
}

std::shared_ptr<StoreObserver> Store::register_observer(std::string query,
                                                        StoreObservationHandlerWithSignalNext handler) const {
    return register_observer(std::move(query), nullptr, std::move(handler));
}

std::set<std::shared_ptr<StoreObserver>> Store::get_observers() const {
    return database_->handles<StoreObserver>("store.observe");
}

TransactionOptions &TransactionOptions::set_hint(std::string hint) {
    hint_ = std::move(hint);
    return *this;
}

TransactionOptions &TransactionOptions::set_read_only(bool read_only) {
    read_only_ = read_only;
    return *this;
}

std::string TransactionOptions::get_hint() const { return hint_; }

bool TransactionOptions::get_read_only() const { return read_only_; }

Transaction::Transaction(const Store &store, TransactionOptions options)
    : store_(store), options_(std::move(options)), commit_(std::make_shared<std::atomic<std::uint64_t>>(0)) {
    detail::Json request = {{"isReadOnly", options_.get_read_only()},
                            {"hint", detail::null_if_empty(options_.get_hint())}};
    WritingScope::mark_if_nested(*store_.database_, request);
    id_ = store_.database_->call("transaction.begin", request).get<std::int64_t>();
}

Transaction::~Transaction() {
    if (!has_ended_) {
        store_.database_->notify("transaction.rollback", {{"transaction", id_}});
    }
}

QueryResult Transaction::execute(std::string query, nlohmann::json query_arguments) const {
    detail::Json request = detail::statement_request(std::move(query), std::move(query_arguments));
    request["transaction"] = id_;
    return detail::decode_result(store_.database_->call_undecoded("transaction.execute", request), commit_);
}

void Transaction::commit() {
    if (has_ended_) {
        return;
    }
    detail::Json reply = store_.database_->call("transaction.commit", {{"transaction", id_}});
    has_ended_ = true;
    if (reply["commit"].is_number()) {
        *commit_ = reply["commit"].get<std::uint64_t>();
    }
}

void Transaction::rollback() {
    if (!has_ended_.exchange(true)) {
        store_.database_->call("transaction.rollback", {{"transaction", id_}});
    }
}

TransactionInfo Transaction::get_info() const {
    return {std::to_string(id_), options_.get_hint(), options_.get_read_only()};
}

Store &Transaction::get_store() const { return store_; }

} // namespace ditto
