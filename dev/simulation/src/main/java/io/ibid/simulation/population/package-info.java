/** The peers of a run: how they are linked, and what each subscribes to. */
@NullMarked
package io.ibid.simulation.population;

import org.jspecify.annotations.NullMarked;
