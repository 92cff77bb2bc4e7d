/**
 * What every {@link io.ibid.core.storage.Storage} must do. Each module that implements one runs these checks against
 * it.
 */
@NullMarked
package io.ibid.simulation.contract;

import org.jspecify.annotations.NullMarked;
