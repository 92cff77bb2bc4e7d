/** Retries rejected writes and ends waits, at the request of an operator or an app. */
@NullMarked
package io.ibid.postgres.retry;

import org.jspecify.annotations.NullMarked;
