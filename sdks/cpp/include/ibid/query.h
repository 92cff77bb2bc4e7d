/// @file
/// The results of statements, and the differences between results.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

namespace ditto {

/// The `_id` of a document.
class DocumentId {
public:
    /// Creates an empty id.
    DocumentId() = default;

    /// Wraps a value.
    explicit DocumentId(nlohmann::json value);

    /// Returns the id as a value.
    nlohmann::json value() const;

    /// Returns a string id as it is, and any other id as JSON.
    std::string to_string() const;

    /// Returns whether the id has no value.
    bool empty() const;

    /// Compares the values.
    bool operator==(const DocumentId &other) const;

    /// Compares the values.
    bool operator!=(const DocumentId &other) const;

private:
    nlohmann::json value_;
};

/// Lets an id be an argument of a statement.
void to_json(nlohmann::json &value, const DocumentId &id);

/// One row of a result. It stays readable after its result is destroyed, and after the database is closed.
class QueryResultItem {
public:
    /// @cond INTERNAL
    QueryResultItem(std::shared_ptr<const std::uint8_t> cbor, std::size_t size);
    /// @endcond

    /// Returns a copy of the row as an object. Each call decodes the row, unless it is materialized.
    ///
    /// Integers and floats keep their type, and bytes are binary values.
    nlohmann::json value() const;

    /// Returns the row as JSON, which looks the same in every SDK.
    std::string json_string() const;

    /// Returns the row as CBOR.
    std::vector<std::uint8_t> cbor_data() const;

    /// Decodes the row, and keeps the value in this item. No other thread may use the item meanwhile.
    void materialize();

    /// Frees the value that materialize() has kept.
    void dematerialize();

    /// Returns whether the item keeps its decoded value.
    bool is_materialized() const;

private:
    friend class Differ;

    std::shared_ptr<const std::uint8_t> cbor_;
    std::size_t size_;
    std::shared_ptr<const nlohmann::json> materialized_;
};

/// The rows of a query, or the effect of a write.
class QueryResult {
public:
    /// Creates a result without rows.
    QueryResult() = default;
    /// @cond INTERNAL
    explicit QueryResult(std::vector<QueryResultItem> items, std::vector<std::uint8_t> ids = {},
                         std::shared_ptr<const std::atomic<std::uint64_t>> commit = nullptr);
    /// @endcond

    /// Returns the number of rows.
    std::size_t item_count() const;

    /// Returns one row.
    /// @throws std::out_of_range if there is no such row
    QueryResultItem get_item(std::size_t index) const;

    /// Returns all rows.
    std::vector<QueryResultItem> items() const;

    /// Returns the ids of the documents that the statement has written.
    std::vector<DocumentId> mutated_document_ids() const;

    /// Returns the commit of a write, or null for a query. A write in a transaction has it after the commit.
    std::unique_ptr<std::uint64_t> get_commit_id() const;

    /// Like get_commit_id(), but returns 0 if there is no commit.
    std::uint64_t commitID() const;

private:
    std::vector<QueryResultItem> items_;
    std::vector<std::uint8_t> ids_;
    std::shared_ptr<const std::atomic<std::uint64_t>> commit_;
};

/// The changes that turn one list of rows into the next. Rows are identified by `_id`.
struct Diff {
    /// Positions in a list.
    using IndexSet = std::set<std::size_t>;

    /// A row that has changed its place among the others. A row that only shifts is no move.
    struct Move {
        std::size_t from; ///< The position in the old list.
        std::size_t to;   ///< The position in the new list.
    };

    IndexSet insertions;     ///< The positions of new rows in the new list.
    IndexSet deletions;      ///< The positions of removed rows in the old list.
    IndexSet updates;        ///< The positions of changed rows in the new list.
    std::vector<Move> moves; ///< The rows that have moved.
};

/// Compares each list of rows with the one before it, such as the results of an observer. Use it on one thread at a
/// time.
class Differ {
public:
    /// Returns the changes since the last call. At first, every row is an insertion.
    Diff diff(const std::vector<QueryResultItem> &items);

private:
    std::vector<QueryResultItem> last_items_;
};

} // namespace ditto
