/** Simulated devices: the production database in a process that can die, on a disk that can lose power. */
@NullMarked
package io.ibid.simulation.machine;

import org.jspecify.annotations.NullMarked;
