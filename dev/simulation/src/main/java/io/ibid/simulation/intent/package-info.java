/**
 * Checks that the guide's statements do what their users mean. {@code IntentRun} lets each {@code OrderUser} work on a
 * simulated peer, and {@code IntentOracle} compares what the peers show with what the users have entered.
 */
@NullMarked
package io.ibid.simulation.intent;

import org.jspecify.annotations.NullMarked;
