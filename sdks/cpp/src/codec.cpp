#include "codec.h"

#include <algorithm>
#include <iterator>
#include <limits>

namespace ditto {
namespace detail {
namespace {

/// This only protects the stack from the recursive encoder. The engine's own limit is lower.
constexpr int NESTING_MAX = 512;

constexpr std::size_t ROW_LENGTH_BYTES = 4;

enum class Strings { unchecked, checked };

bool is_utf8(const std::string &text) {
    try {
        Json(text).dump();
        return true;
    } catch (const Json::type_error &) {
        return false;
    }
}

/// Returns what CBOR cannot carry, or null. `path` then leads to it, such as `.cars[1].miles`.
const char *find_unencodable(const Json &value, Strings strings, int depth, std::string &path) {
    if (strings == Strings::checked && value.is_string() && !is_utf8(value.get_ref<const std::string &>())) {
        return "a string that is not UTF-8; pass bytes as json::binary";
    }
    if (value.is_number_unsigned() &&
        value.get<std::uint64_t>() > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max())) {
        return "an integer above 2^63-1, which would be rounded to a float; pass a string or a signed integer";
    }
    if (value.is_binary() && value.get_binary().has_subtype()) {
        return "bytes with a subtype, which cannot be stored";
    }
    if (value.is_discarded()) {
        return "the discarded result of a failed parse";
    }
    if (!value.is_structured()) {
        return nullptr;
    }
    if (depth == NESTING_MAX) {
        return "values that are nested too deeply";
    }
    for (auto child = value.begin(); child != value.end(); ++child) {
        if (strings == Strings::checked && value.is_object() && !is_utf8(child.key())) {
            return "a key that is not UTF-8";
        }
        if (const char *problem = find_unencodable(*child, strings, depth + 1, path)) {
            path.insert(0, value.is_object() ? "." + child.key() : "[" + std::to_string(child - value.begin()) + "]");
            return problem;
        }
    }
    return nullptr;
}

void require_encodable(const Json &value, Strings strings, const char *subject, const char *code) {
    std::string path;
    if (const char *problem = find_unencodable(value, strings, 0, path)) {
        const std::string place =
            path.empty() ? ": found " : ": the field " + path.substr(value.is_object() ? 1 : 0) + " has ";
        throw DittoError(std::string("Cannot encode ") + subject + place + problem, code);
    }
}

void require_encodable_arguments(const Json &arguments, Strings strings) {
    require_encodable(arguments, strings, "the arguments of the statement", "query/arguments-invalid");
}

Slice subslice(const Slice &whole, std::size_t start, std::size_t size) {
    if (start > whole.size || size > whole.size - start) {
        throw DittoError("A result of the library is truncated");
    }
    return {std::shared_ptr<const std::uint8_t>(whole.data, whole.data.get() + start), size};
}

/// Finds the rows in a reply that has no other field. This spares every query a copy that nlohmann makes byte by byte.
bool find_sole_rows(const Slice &reply, Slice &rows) {
    static const std::uint8_t prefix[] = {0xa1, 0x64, 'r', 'o', 'w', 's'};
    const std::uint8_t *data = reply.data.get();
    if (reply.size <= sizeof prefix || !std::equal(std::begin(prefix), std::end(prefix), data)) {
        return false;
    }
    // The head of a byte string has the length itself, or announces 1, 2, 4 or 8 bytes with it.
    const unsigned length_code = data[sizeof prefix] & 0x1fU;
    const std::size_t start = sizeof prefix + 1 + (length_code < 24 ? 0 : 1U << (length_code - 24));
    rows = subslice(reply, start, reply.size - start);
    return true;
}

std::vector<QueryResultItem> items_from(const Slice &rows) {
    std::vector<Slice> slices = split_rows(rows);
    std::vector<QueryResultItem> items;
    items.reserve(slices.size());
    for (Slice &row : slices) {
        items.emplace_back(std::move(row.data), row.size);
    }
    return items;
}

} // namespace

Slice share(Bytes bytes) {
    const auto buffer = std::make_shared<Bytes>(std::move(bytes));
    return {std::shared_ptr<const std::uint8_t>(buffer, buffer->data()), buffer->size()};
}

Json decode(const Slice &cbor) { return Json::from_cbor(cbor.data.get(), cbor.data.get() + cbor.size); }

void require_encodable(const Json &value, const char *subject, const char *code) {
    require_encodable(value, Strings::checked, subject, code);
}

Json statement_request(std::string query, Json arguments) {
    Json request;
    request["query"] = std::move(query);
    if (arguments.is_null()) {
        return request;
    }
    if (!arguments.is_object()) {
        throw DittoError(
            std::string("The arguments of a statement must be an object such as {{\"id\", 7}}, but are of type ") +
                arguments.type_name(),
            "query/arguments-invalid");
    }
    require_encodable_arguments(arguments, Strings::unchecked);
    request["args"] = std::move(arguments);
    return request;
}

void require_utf8_arguments(const Json &request) {
    const auto arguments = request.find("args");
    if (arguments != request.end()) {
        require_encodable_arguments(*arguments, Strings::checked);
    }
}

std::vector<Slice> split_rows(const Slice &rows) {
    std::vector<Slice> result;
    std::size_t position = 0;
    while (position < rows.size) {
        std::size_t size = 0;
        const std::size_t start = position + ROW_LENGTH_BYTES;
        for (; position < std::min(start, rows.size); position++) {
            size = size << 8U | rows.data.get()[position];
        }
        result.push_back(subslice(rows, start, size));
        position += size;
    }
    return result;
}

void append_length(Bytes &rows, std::uint32_t length) {
    for (std::size_t left = ROW_LENGTH_BYTES; left > 0; left--) {
        rows.push_back(static_cast<std::uint8_t>(length >> (8 * (left - 1))));
    }
}

void append_row(Bytes &rows, const Slice &row) {
    append_length(rows, static_cast<std::uint32_t>(row.size));
    rows.insert(rows.end(), row.data.get(), row.data.get() + row.size);
}

QueryResult decode_result(const Slice &reply, std::shared_ptr<const std::atomic<std::uint64_t>> commit) {
    Slice rows{};
    if (find_sole_rows(reply, rows)) {
        return QueryResult(items_from(rows));
    }
    Json result = decode(reply);
    rows = share(std::move(result.at("rows").get_binary()));
    if (!result["ids"].is_binary()) {
        return QueryResult(items_from(rows));
    }
    if (result["commit"].is_number()) {
        commit = std::make_shared<std::atomic<std::uint64_t>>(result["commit"].get<std::uint64_t>());
    }
    return QueryResult(items_from(rows), std::move(result["ids"].get_binary()), std::move(commit));
}

DittoError error_from(const Json &error) { return DittoError(text(error, "message"), text(error, "code")); }

void throw_error(const Json &error) {
    if (text(error, "code") == "store/transaction-read-only") {
        throw TransactionReadOnlyError(text(error, "message"), text(error, "code"));
    }
    throw error_from(error);
}

std::string text(const Json &object, const char *key) {
    const auto field = object.find(key);
    return field == object.end() || field->is_null() ? std::string() : field->get<std::string>();
}

Json null_if_empty(const std::string &value) { return value.empty() ? Json() : Json(value); }

} // namespace detail
} // namespace ditto
