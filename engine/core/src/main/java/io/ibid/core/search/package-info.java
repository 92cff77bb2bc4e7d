/**
 * Words and search queries, which MATCH, RANK and full-text indexes share.
 *
 * <p>{@link io.ibid.core.search.Tokenizer} splits a string into words, {@link io.ibid.core.search.SearchQuery} parses
 * what a user has typed, and {@link io.ibid.core.search.SearchMatcher} tests and ranks one document. No result depends
 * on the runtime's Unicode data. The design is in {@code docs/internals/search.md}.
 */
@NullMarked
package io.ibid.core.search;

import org.jspecify.annotations.NullMarked;
