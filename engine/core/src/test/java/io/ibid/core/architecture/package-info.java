/** What the core may not use, as predicates for {@code CoreArchitectureTest}. */
@NullMarked
package io.ibid.core.architecture;

import org.jspecify.annotations.NullMarked;
