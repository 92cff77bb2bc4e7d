/// @file
/// Statements, transactions and observers.
#pragma once

#include "ibid/attachment.h"
#include "ibid/observer.h"
#include "ibid/query.h"

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

namespace ditto {

class Transaction;

/// The options of a transaction.
class TransactionOptions {
public:
    /// Sets a name for the transaction in logs.
    TransactionOptions &set_hint(std::string hint);

    /// Makes the transaction read a snapshot, beside any writer.
    TransactionOptions &set_read_only(bool read_only);

    /// Returns the hint, which is empty by default.
    std::string get_hint() const;

    /// Returns whether the transaction is read-only. By default it is not.
    bool get_read_only() const;

private:
    std::string hint_;
    bool read_only_ = false;
};

/// The description of a transaction.
struct TransactionInfo {
    std::string id;    ///< A name that is unique within the open database.
    std::string hint;  ///< The hint of the options.
    bool is_read_only; ///< Whether the transaction cannot write.
};

/// Allows an observer's next result. Any thread may call it, and a second call does nothing.
using SignalNext = std::function<void()>;

/// Receives each result of an observer. A slow handler skips to the newest result.
using StoreObservationHandler = std::function<void(QueryResult)>;

/// Receives a result of an observer, and no further one until it has called the signal, or has thrown.
using StoreObservationHandlerWithSignalNext = std::function<void(QueryResult, SignalNext)>;

/// A live query. It ends when the app cancels it, or drops its last reference.
class StoreObserver : public Observer {
public:
    using Observer::Observer;
};

/// The documents of a database. Copies refer to the same database, but do not keep it open.
///
/// The arguments of a statement are null, or an object whose keys are the placeholders without the colon.
class Store {
public:
    /// @cond INTERNAL
    explicit Store(std::shared_ptr<detail::Database> database);
    /// @endcond

    /// Runs a DQL statement. A write is durable when this returns.
    QueryResult execute(std::string query, nlohmann::json query_arguments = nullptr) const;

    /// Runs the function as one transaction, and commits. If the function throws, this rolls back and throws again.
    ///
    /// The function must write through its argument. A write on the store itself would wait for the transaction, so
    /// it fails with `query/execution`.
    void execute_transaction(const TransactionOptions &options, const std::function<void(Transaction &)> &work) const;

    /// Runs the function as one read-write transaction.
    void execute_transaction(const std::function<void(Transaction &)> &work) const;

    /// Like execute_transaction(), but returns the function's result.
    template <class T>
    T execute_transaction_returning(const TransactionOptions &options,
                                    const std::function<T(Transaction &)> &work) const {
        std::unique_ptr<T> result;
        execute_transaction(options, [&](Transaction &transaction) { result.reset(new T(work(transaction))); });
        return std::move(*result);
    }

    /// Runs the function as one read-write transaction, and returns its result.
    template <class T> T execute_transaction_returning(const std::function<T(Transaction &)> &work) const {
        return execute_transaction_returning<T>(TransactionOptions(), work);
    }

    /// Calls the handler with the result of a SELECT, at once and after each change, while the app keeps the observer.
    ///
    /// If the query fails later, the error is logged, and the query runs again after the next change.
    IBID_NODISCARD std::shared_ptr<StoreObserver> register_observer(std::string query, nlohmann::json query_arguments,
                                                                    StoreObservationHandler handler) const;

    /// Registers an observer of a query without arguments.
    IBID_NODISCARD std::shared_ptr<StoreObserver> register_observer(std::string query,
                                                                    StoreObservationHandler handler) const;

    /// Registers an observer whose handler signals when it is ready for the next result.
    IBID_NODISCARD std::shared_ptr<StoreObserver>
    register_observer(std::string query, nlohmann::json query_arguments,
                      StoreObservationHandlerWithSignalNext handler) const;

    /// Registers an observer with a signal, of a query without arguments.
    IBID_NODISCARD std::shared_ptr<StoreObserver>
    register_observer(std::string query, StoreObservationHandlerWithSignalNext handler) const;

    /// Returns the active observers.
    std::set<std::shared_ptr<StoreObserver>> get_observers() const;

    /// Copies a file into the database.
    Attachment new_attachment(const std::string &path, const std::map<std::string, std::string> &metadata = {}) const;

    /// Copies bytes into the database.
    Attachment new_attachment_from_bytes(std::vector<std::uint8_t> data,
                                         const std::map<std::string, std::string> &metadata = {}) const;

    /// Gets an attachment's data from other peers, unless this device has it. The token is a field of a row.
    std::shared_ptr<AttachmentFetcher> fetch_attachment(nlohmann::json token,
                                                        AttachmentFetcherEventHandler handler) const;

    /// Fetches the attachment of a token object.
    std::shared_ptr<AttachmentFetcher> fetch_attachment(const std::shared_ptr<AttachmentToken> &token,
                                                        AttachmentFetcherEventHandler handler) const;

    /// Returns the fetches that have not ended.
    std::set<std::shared_ptr<AttachmentFetcher>> get_attachment_fetchers() const;

private:
    friend class Transaction;

    std::shared_ptr<detail::Database> database_;
};

/// A transaction, which exists while the function of Store::execute_transaction runs.
class Transaction {
public:
    /// @cond INTERNAL
    Transaction(const Transaction &) = delete;
    Transaction &operator=(const Transaction &) = delete;
    /// @endcond
    ~Transaction();

    /// Runs a statement, which sees the transaction's earlier writes. A failed one leaves the transaction usable.
    /// @throws TransactionReadOnlyError if a read-only transaction tries to write
    QueryResult execute(std::string query, nlohmann::json query_arguments = nullptr) const;

    /// Discards the transaction's writes without an exception. Further statements fail.
    void rollback();

    /// Describes the transaction.
    TransactionInfo get_info() const;

    /// Returns the store of the transaction.
    Store &get_store() const;

private:
    friend class Store;

    Transaction(const Store &store, TransactionOptions options);
    void commit();

    mutable Store store_;
    TransactionOptions options_;
    std::shared_ptr<std::atomic<std::uint64_t>> commit_;
    std::int64_t id_;
    std::atomic<bool> has_ended_{false};
};

} // namespace ditto
