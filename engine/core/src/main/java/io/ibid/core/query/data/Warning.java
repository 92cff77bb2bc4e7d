package io.ibid.core.query.data;

import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * A warning about a statement that worked, but probably not as intended. It never changes a result.
 *
 * @param id the document concerned, or null
 */
public record Warning(@Nullable Value id, String description) {}
