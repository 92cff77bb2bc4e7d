/**
 * The servers of a cluster on a simulated log: the production database and the production replication protocol, in
 * processes that crash, pause and lose their connection. {@link io.ibid.simulation.FailoverRun} assembles a run.
 */
@NullMarked
package io.ibid.simulation.failover;

import org.jspecify.annotations.NullMarked;
