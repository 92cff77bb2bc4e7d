/**
 * Import and export, as commands and in the shell. docs/operations/import-export.md describes the behaviour.
 *
 * <p>An import reads its file at least twice: {@link io.ibid.cli.transfer.Validation} sees every entry before {@link
 * io.ibid.cli.transfer.BatchWriter} writes the first one. No step holds more than a batch in memory.
 */
@NullMarked
package io.ibid.cli.transfer;

import org.jspecify.annotations.NullMarked;
