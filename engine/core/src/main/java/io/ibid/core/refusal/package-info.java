/**
 * A server's list of refused work. {@link io.ibid.core.refusal.RefusedWork} installs it, and shows it as
 * {@code system:refused}. {@link io.ibid.core.refusal.RefusalReview} accepts or dismisses a row. Nothing else in the core
 * refers to this package, so a browser does not load it.
 */
@NullMarked
package io.ibid.core.refusal;

import org.jspecify.annotations.NullMarked;
