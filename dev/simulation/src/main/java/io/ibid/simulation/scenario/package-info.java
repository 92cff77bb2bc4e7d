/**
 * What happens in one run: the plan that a seed draws, and scripted scenarios for situations that chance hardly ever
 * reaches.
 */
@NullMarked
package io.ibid.simulation.scenario;

import org.jspecify.annotations.NullMarked;
