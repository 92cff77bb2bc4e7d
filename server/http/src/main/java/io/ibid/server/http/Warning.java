package io.ibid.server.http;

import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * A warning of a statement.
 *
 * @param id the document that the warning is about, if any
 */
public record Warning(@Nullable Value id, String description) {}
