/**
 * Repairs a damaged store. {@link io.ibid.core.salvage.StoreSalvage} is the rule, for devices and for
 * {@code ibid check --salvage}. A device opens its store through {@link io.ibid.core.salvage.SalvagingStorage}, which
 * applies that rule unasked. See docs/internals/salvage.md.
 */
@NullMarked
package io.ibid.core.salvage;

import org.jspecify.annotations.NullMarked;
