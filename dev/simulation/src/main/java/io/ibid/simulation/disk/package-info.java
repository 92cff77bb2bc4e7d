/** A simulated folder and background executor, on which the store of sorted files runs as it does in production. */
@NullMarked
package io.ibid.simulation.disk;

import org.jspecify.annotations.NullMarked;
