/**
 * The command line, with one class for each command. Results go to stdout, and everything else to stderr. The exit code
 * is 0 for success, 1 for a failure and 2 for wrong usage.
 *
 * <p>No other package imports this one. The launcher starts {@link io.ibid.cli.Main}.
 */
@NullMarked
package io.ibid.cli;

import org.jspecify.annotations.NullMarked;
