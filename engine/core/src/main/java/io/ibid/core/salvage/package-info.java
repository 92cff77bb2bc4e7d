/**
 * Repairs a damaged store. {@link io.ibid.core.salvage.StoreSalvage} performs a salvage, for devices and for
 * {@code ibid check --salvage}. A device opens its store through {@link io.ibid.core.salvage.SalvagingStorage}, which
 * salvages it automatically. See docs/internals/salvage.md.
 */
@NullMarked
package io.ibid.core.salvage;

import org.jspecify.annotations.NullMarked;
