/**
 * Radios without hardware. {@link io.ibid.testbed.radio.SimulatedAir} connects real peers in one process, in real time,
 * and {@link io.ibid.testbed.radio.RadioContract} is the test that every driver must pass.
 */
@NullMarked
package io.ibid.testbed.radio;

import org.jspecify.annotations.NullMarked;
