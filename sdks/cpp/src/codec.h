// Converts between the SDK's types and the CBOR of the library's calls.
#pragma once

#include "ibid/error.h"
#include "ibid/query.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace ditto {
namespace detail {

using Json = nlohmann::json;
using Bytes = std::vector<std::uint8_t>;

/// Bytes that share the ownership of their buffer.
struct Slice {
    std::shared_ptr<const std::uint8_t> data;
    std::size_t size;
};

Slice share(Bytes bytes);

Json decode(const Slice &cbor);

/// Throws the error code if CBOR would change the value, or cannot carry it. The message names the subject, and
/// the path within it.
void require_encodable(const Json &value, const char *subject, const char *code);

/// Returns the request of a statement, an observer or a subscription.
Json statement_request(std::string query, Json arguments);

/// Throws if the arguments in such a request have a string that is not UTF-8, which statement_request does not check.
void require_utf8_arguments(const Json &request);

/// Splits the field `rows` of an answer, in which each row follows its length.
std::vector<Slice> split_rows(const Slice &rows);

/// Appends the length that precedes a row.
void append_length(Bytes &rows, std::uint32_t length);

/// Appends a row in the format that split_rows reads.
void append_row(Bytes &rows, const Slice &row);

/// Decodes the reply to a statement. A write in a transaction shares that transaction's commit.
QueryResult decode_result(const Slice &reply, std::shared_ptr<const std::atomic<std::uint64_t>> commit);

DittoError error_from(const Json &error);

/// Throws the error as its most specific type.
[[noreturn]] void throw_error(const Json &error);

/// Returns a field that is a string, or an empty string if the field is null or absent.
std::string text(const Json &object, const char *key);

/// Returns null, which the calls take for an absent argument, if the string is empty.
Json null_if_empty(const std::string &value);

/// Returns the enumerator at the position of the name. A name that a newer library has added gives the first one.
template <class Enum, std::size_t count> Enum enum_from(const char *const (&names)[count], const std::string &name) {
    for (std::size_t i = 0; i < count; i++) {
        if (name == names[i]) {
            return static_cast<Enum>(i);
        }
    }
    return Enum();
}

template <class Enum, std::size_t count> std::string name_of(const char *const (&names)[count], Enum value) {
    const auto position = static_cast<std::size_t>(value);
    if (position >= count) {
        throw DittoError(std::to_string(position) + " is not a value of its enum", "validation/invalid");
    }
    return names[position];
}

} // namespace detail
} // namespace ditto
