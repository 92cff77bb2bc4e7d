#include "ibid/query.h"

#include "client.h"

#include <algorithm>
#include <stdexcept>

namespace ditto {
namespace {

std::string write_json(detail::Bytes cbor) {
    return detail::Client::process()
        .call("json.write", {{"cbor", detail::Json::binary(std::move(cbor))}})
        .get<std::string>();
}

Diff::IndexSet index_set(const detail::Json &positions) {
    Diff::IndexSet result;
    for (const detail::Json &position : positions) {
        result.insert(position.get<std::size_t>());
    }
    return result;
}

/// The number of old rows among which a differ seeks a row.
constexpr std::ptrdiff_t LOOKAHEAD = 64;

/// Two encoded lists. A negative length replaces each run of rows that an observer has kept in the same memory.
class AbridgedLists {
public:
    void add_old(const detail::Slice &row) {
        end_run();
        detail::append_row(before_, row);
    }

    void add_new(const detail::Slice &row) {
        end_run();
        detail::append_row(after_, row);
    }

    void add_shared() { shared_++; }

    detail::Json request() {
        end_run();
        return {{"before", detail::Json::binary(before_)}, {"after", detail::Json::binary(after_)}};
    }

private:
    void end_run() {
        if (shared_ > 0) {
            detail::append_length(before_, static_cast<std::uint32_t>(-shared_));
            detail::append_length(after_, static_cast<std::uint32_t>(-shared_));
            shared_ = 0;
        }
    }

    detail::Bytes before_;
    detail::Bytes after_;
    std::int32_t shared_ = 0;
};

} // namespace

DocumentId::DocumentId(nlohmann::json value) : value_(std::move(value)) {}

nlohmann::json DocumentId::value() const { return value_; }

std::string DocumentId::to_string() const {
    return value_.is_string() ? value_.get<std::string>() : write_json(detail::Json::to_cbor(value_));
}

bool DocumentId::empty() const { return value_.is_null(); }

bool DocumentId::operator==(const DocumentId &other) const { return value_ == other.value_; }

bool DocumentId::operator!=(const DocumentId &other) const { return !(*this == other); }

void to_json(nlohmann::json &value, const DocumentId &id) { value = id.value(); }

QueryResultItem::QueryResultItem(std::shared_ptr<const std::uint8_t> cbor, std::size_t size)
    : cbor_(std::move(cbor)), size_(size) {}

nlohmann::json QueryResultItem::value() const {
    if (materialized_) {
        return *materialized_;
    }
    return detail::decode({cbor_, size_});
}

std::string QueryResultItem::json_string() const { return write_json(cbor_data()); }

std::vector<std::uint8_t> QueryResultItem::cbor_data() const { return detail::Bytes(cbor_.get(), cbor_.get() + size_); }

void QueryResultItem::materialize() {
    if (!materialized_) {
        materialized_ = std::make_shared<nlohmann::json>(value());
    }
}

void QueryResultItem::dematerialize() { materialized_.reset(); }

bool QueryResultItem::is_materialized() const { return materialized_ != nullptr; }

QueryResult::QueryResult(std::vector<QueryResultItem> items, std::vector<std::uint8_t> ids,
                         std::shared_ptr<const std::atomic<std::uint64_t>> commit)
    : items_(std::move(items)), ids_(std::move(ids)), commit_(std::move(commit)) {}

std::size_t QueryResult::item_count() const { return items_.size(); }

QueryResultItem QueryResult::get_item(std::size_t index) const {
    if (index >= items_.size()) {
        throw std::out_of_range("A result of " + std::to_string(items_.size()) + " rows has no row " +
                                std::to_string(index));
    }
    return items_[index];
}

std::vector<QueryResultItem> QueryResult::items() const { return items_; }

std::vector<DocumentId> QueryResult::mutated_document_ids() const {
    std::vector<DocumentId> result;
    if (!ids_.empty()) {
        for (detail::Json &id : detail::decode(detail::share(ids_))) {
            result.emplace_back(std::move(id));
        }
    }
    return result;
}

std::unique_ptr<std::uint64_t> QueryResult::get_commit_id() const {
    const std::uint64_t commit = commitID();
    return std::unique_ptr<std::uint64_t>(commit == 0 ? nullptr : new std::uint64_t(commit));
}

std::uint64_t QueryResult::commitID() const { return commit_ ? commit_->load() : 0; }

Diff Differ::diff(const std::vector<QueryResultItem> &items) {
    AbridgedLists lists;
    auto old = last_items_.cbegin();
    for (const QueryResultItem &item : items) {
        const auto end = old + std::min<std::ptrdiff_t>(LOOKAHEAD, last_items_.cend() - old);
        const auto same =
            std::find_if(old, end, [&item](const QueryResultItem &other) { return other.cbor_ == item.cbor_; });
        if (same == end) {
            lists.add_new({item.cbor_, item.size_});
            continue;
        }
        for (; old != same; ++old) {
            lists.add_old({old->cbor_, old->size_});
        }
        lists.add_shared();
        ++old;
    }
    for (; old != last_items_.cend(); ++old) {
        lists.add_old({old->cbor_, old->size_});
    }
    const detail::Json reply = detail::Client::process().call("results.diff", lists.request());
    Diff result;
    result.insertions = index_set(reply.at("insertions"));
    result.deletions = index_set(reply.at("deletions"));
    result.updates = index_set(reply.at("updates"));
    for (const detail::Json &move : reply.at("moves")) {
        result.moves.push_back({move.at(0).get<std::size_t>(), move.at(1).get<std::size_t>()});
    }
    last_items_ = items;
    return result;
}

} // namespace ditto
