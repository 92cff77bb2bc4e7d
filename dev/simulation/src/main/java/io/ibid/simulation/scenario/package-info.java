/** The plans of runs: those that a seed draws, and scripted scenarios for situations that random runs rarely reach. */
@NullMarked
package io.ibid.simulation.scenario;

import org.jspecify.annotations.NullMarked;
