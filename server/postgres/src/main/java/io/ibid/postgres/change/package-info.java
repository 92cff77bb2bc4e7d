/** What an event means for a row, and why PostgreSQL has refused it. These are values, which need no connection and no store. */
@NullMarked
package io.ibid.postgres.change;

import org.jspecify.annotations.NullMarked;
