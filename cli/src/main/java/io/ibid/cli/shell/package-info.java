/**
 * {@code ./ibid shell}: statements and dot commands, typed at a terminal or read from a pipe.
 *
 * <p>{@link io.ibid.cli.shell.Session} runs the input, wherever it comes from. {@code Prompt} reads it from a terminal
 * with editing, history and completion, and {@code Script} reads it from a stream. A session ends with {@code .quit} or
 * at the end of its input, and a script also ends with its first error.
 */
@NullMarked
package io.ibid.cli.shell;

import org.jspecify.annotations.NullMarked;
