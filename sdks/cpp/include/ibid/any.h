/// @file
/// Lets C++17 code read values through std::any, as the samples in Ditto's documentation do.
///
/// An app that has conversions of its own defines IBID_NO_STD_ANY.
#pragma once

#if __cplusplus >= 201703L && !defined(IBID_NO_STD_ANY)

#include "ibid/error.h"

#include <any>
#include <cstdint>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <type_traits>
#include <vector>

/// @cond INTERNAL
template <> struct nlohmann::adl_serializer<std::any> {
    static void from_json(const nlohmann::json &value, std::any &result) {
        if (value.is_boolean()) {
            result = value.get<bool>();
        } else if (value.is_number_integer()) {
            result = value.get<std::int64_t>();
        } else if (value.is_number_float()) {
            result = value.get<double>();
        } else if (value.is_string()) {
            result = value.get<std::string>();
        } else if (value.is_binary()) {
            result = std::vector<std::uint8_t>(value.get_binary());
        } else if (value.is_array()) {
            std::vector<std::any> elements;
            for (const nlohmann::json &element : value) {
                from_json(element, elements.emplace_back());
            }
            result = std::move(elements);
        } else if (value.is_object()) {
            std::map<std::string, std::any> fields;
            for (auto field = value.begin(); field != value.end(); ++field) {
                from_json(field.value(), fields[field.key()]);
            }
            result = std::move(fields);
        } else {
            result.reset();
        }
    }
};

// The samples call std::any_cast on a JSON value. That would wrap the JSON value itself in a std::any, and always
// throw. The call is qualified, so only an overload in std can serve it. This one matches no other type.
namespace std {
template <class T, class Json, enable_if_t<is_same_v<Json, nlohmann::json>, int> = 0>
decay_t<T> any_cast(const Json &value) {
    using Target = decay_t<T>;
    if constexpr (is_integral_v<Target> && !is_same_v<Target, bool>) {
        // nlohmann would cut off a fraction, and wrap a number that is too large.
        const auto number = value.template get<long double>();
        const bool is_in_range = number >= numeric_limits<Target>::min() && number <= numeric_limits<Target>::max();
        if (!is_in_range || value.template get<Target>() != number) {
            throw ditto::DittoError(value.dump() + " does not fit into the integer type of this any_cast",
                                    "validation/type-mismatch");
        }
    }
    return value.template get<Target>();
}
} // namespace std
/// @endcond

#endif
