/** The writes that PostgreSQL may still accept. Each event is pending in the feed, waiting here, or settled. */
@NullMarked
package io.ibid.postgres.waiting;

import org.jspecify.annotations.NullMarked;
