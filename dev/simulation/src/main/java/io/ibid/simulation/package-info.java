/**
 * Deterministic simulation of the unmodified core: disks that lose power, links that break and clocks that jump, all in
 * virtual time.
 *
 * <p>A run is a function of its seed, so a failure prints one number, and that number replays it.
 * {@link io.ibid.simulation.SimulationRun} assembles a run from these packages, each of which uses only those above it
 * in this list:
 *
 * <ol>
 * <li>{@code network}: virtual time and connections
 * <li>{@code disk}: a folder of files that can fail
 * <li>{@code machine}: devices, their disks and processes
 * <li>{@code population}: how peers are linked and what they subscribe to
 * <li>{@code oracle}: the invariants
 * <li>{@code workload}: the actions of the applications
 * <li>{@code fault}: the injected faults
 * <li>{@code scenario}: the plan of a run, random or scripted
 * </ol>
 *
 * <p>Five packages serve other tests. {@code kernel} checks the histories of single documents, {@code contract} checks
 * implementations of storage, {@code failover} simulates the servers of a cluster, {@code team} an app whose
 * permissions depend on memberships, and {@code intent} users whose work no statement may lose.
 */
@NullMarked
package io.ibid.simulation;

import org.jspecify.annotations.NullMarked;
