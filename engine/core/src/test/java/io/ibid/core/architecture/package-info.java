/** A class that breaks the rules of {@code CoreArchitectureTest}. */
@NullMarked
package io.ibid.core.architecture;

import org.jspecify.annotations.NullMarked;
