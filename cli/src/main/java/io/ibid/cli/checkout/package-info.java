/**
 * The commands that build, test and measure Ibid itself. The launcher of a checkout runs some of them before Java
 * starts.
 */
@NullMarked
package io.ibid.cli.checkout;

import org.jspecify.annotations.NullMarked;
