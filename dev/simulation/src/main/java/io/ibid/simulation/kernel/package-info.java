/**
 * Tests the merge rules in {@code io.ibid.core.crdt} on replicas of one document, without a store or a network.
 *
 * <p>A {@link io.ibid.simulation.kernel.History} writes, merges, evicts and repeats deltas as its seed decides. After
 * every step, each replica must show what an independent oracle computes from the events that the replica knows, and
 * equal version vectors must mean equal states. This finds a bug that a whole run rarely shows: all peers agree, but on
 * the wrong result.
 */
@NullMarked
package io.ibid.simulation.kernel;

import org.jspecify.annotations.NullMarked;
