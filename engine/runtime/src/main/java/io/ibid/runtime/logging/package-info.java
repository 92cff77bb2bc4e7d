/** The format of log lines. */
@NullMarked
package io.ibid.runtime.logging;

import org.jspecify.annotations.NullMarked;
