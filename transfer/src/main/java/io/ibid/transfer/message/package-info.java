/**
 * What a user is told, at a terminal or over HTTP: failures, progress, readable numbers and escaped text. Nothing here
 * prints.
 */
@NullMarked
package io.ibid.transfer.message;

import org.jspecify.annotations.NullMarked;
