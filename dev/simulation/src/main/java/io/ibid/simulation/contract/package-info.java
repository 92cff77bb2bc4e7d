/**
 * The contract of {@link io.ibid.core.storage.Storage}. Each module that implements a storage runs these checks against
 * it.
 */
@NullMarked
package io.ibid.simulation.contract;

import org.jspecify.annotations.NullMarked;
