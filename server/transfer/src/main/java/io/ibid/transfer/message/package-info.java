/**
 * Messages for a user, at a terminal or over HTTP: failures, progress, readable numbers and escaped text. This package
 * prints nothing itself.
 */
@NullMarked
package io.ibid.transfer.message;

import org.jspecify.annotations.NullMarked;
