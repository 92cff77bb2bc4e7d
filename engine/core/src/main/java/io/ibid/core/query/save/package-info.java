/** Turns the two copies of an {@code APPLY CHANGES} into ordinary modifications. See docs/reference/saving.md. */
@NullMarked
package io.ibid.core.query.save;

import org.jspecify.annotations.NullMarked;
