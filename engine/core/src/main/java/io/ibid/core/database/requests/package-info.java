/**
 * Tracks running and finished statements, for {@code system:active_requests}, {@code system:request_history} and
 * {@code system:shared_statements}, and logs slow ones. All classes are thread-safe, and their memory is bounded.
 */
@NullMarked
package io.ibid.core.database.requests;

import org.jspecify.annotations.NullMarked;
