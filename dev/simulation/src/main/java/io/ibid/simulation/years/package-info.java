/**
 * The run of five years, which finds costs that grow with time. {@link io.ibid.simulation.years.YearsRun} plays the
 * shops, and {@link io.ibid.simulation.years.YearlyCost} compares the years.
 */
@NullMarked
package io.ibid.simulation.years;

import org.jspecify.annotations.NullMarked;
