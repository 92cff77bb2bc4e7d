/// @file
/// Fits the SDK to the variants of nlohmann::json.
#pragma once

#include "ibid/attachment.h"
#include "ibid/query.h"
#include "ibid/timestamp.h"

#include <nlohmann/json.hpp>

namespace ditto {

/// Lets a timestamp stand in another tree of nlohmann, such as `ordered_json`.
template <class Tree, class = typename Tree::object_t> void to_json(Tree &value, const Timestamp &timestamp) {
    value = Tree(nlohmann::json(timestamp));
}

/// Lets an id stand in another tree of nlohmann.
template <class Tree, class = typename Tree::object_t> void to_json(Tree &value, const DocumentId &id) {
    value = Tree(id.value());
}

/// Lets a token or an attachment stand in another tree of nlohmann.
template <class Tree, class = typename Tree::object_t> void to_json(Tree &value, const AttachmentToken &token) {
    value = Tree(nlohmann::json(token));
}

/// @cond INTERNAL
#if JSON_DIAGNOSTICS && defined(__GNUC__)
// That option changes the layout of a value, so the precompiled SDK does not fit. The linker then prints this name.
namespace detail {
extern const char with_JSON_DIAGNOSTICS_compile_the_source_that_the_guide_names;
__attribute__((used)) static const char *const sdk_for_diagnostics =
    &with_JSON_DIAGNOSTICS_compile_the_source_that_the_guide_names;
} // namespace detail
#endif
/// @endcond

} // namespace ditto
