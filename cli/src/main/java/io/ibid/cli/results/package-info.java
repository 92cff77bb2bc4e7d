/**
 * Prints results: as tables that fit a terminal, as records if a table would not fit, or as JSON for programs. Rows are
 * printed as they arrive, so the memory does not grow with the result.
 */
@NullMarked
package io.ibid.cli.results;

import org.jspecify.annotations.NullMarked;
