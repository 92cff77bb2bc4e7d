/** Runs statements and transactions within their caller's rights, memory and time. */
@NullMarked
package io.ibid.runtime.statement;

import org.jspecify.annotations.NullMarked;
