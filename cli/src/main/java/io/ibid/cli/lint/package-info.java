/**
 * {@link io.ibid.cli.lint.LintCommand}, which finds the statements among the string literals of an app. The engine's
 * own preparation of a statement does all the checking.
 */
@NullMarked
package io.ibid.cli.lint;

import org.jspecify.annotations.NullMarked;
