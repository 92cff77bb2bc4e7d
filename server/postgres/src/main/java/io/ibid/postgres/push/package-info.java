/** Applies the feed's events in PostgreSQL. At most one transaction is unconfirmed at any time. */
@NullMarked
package io.ibid.postgres.push;

import org.jspecify.annotations.NullMarked;
