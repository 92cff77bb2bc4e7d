/**
 * Deterministic simulation of the unmodified core: disks that lose power, links that break and clocks that jump, all in
 * virtual time.
 *
 * <p>A run is a function of its seed, so a failure prints one number and that number replays it.
 * {@link io.ibid.simulation.SimulationRun} puts one run together from these packages, each of which uses only those
 * above it in this list:
 *
 * <ol>
 *   <li>{@code network}: virtual time and connections
 *   <li>{@code machine}: devices, their disks and processes
 *   <li>{@code population}: how peers are linked and what they subscribe to
 *   <li>{@code oracle}: the invariants
 *   <li>{@code workload}: what the applications do
 *   <li>{@code fault}: what goes wrong
 *   <li>{@code scenario}: the plan of a run, random or scripted
 * </ol>
 *
 * <p>Two packages stand alone. {@code kernel} checks the histories of single documents, and {@code contract} checks
 * implementations of storage.
 */
@NullMarked
package io.ibid.simulation;

import org.jspecify.annotations.NullMarked;
