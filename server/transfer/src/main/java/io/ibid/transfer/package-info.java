/**
 * Import and export, for the commands, the shell and the routes of a server. docs/reference/import-export.md describes
 * the behaviour.
 *
 * <p>An import reads its file at least twice: {@link io.ibid.transfer.Validation} sees every entry before
 * {@link io.ibid.transfer.BatchWriter} writes the first one. No step holds more than a batch in memory.
 */
@NullMarked
package io.ibid.transfer;

import org.jspecify.annotations.NullMarked;
