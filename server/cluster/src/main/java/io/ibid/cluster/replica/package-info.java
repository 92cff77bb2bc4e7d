/**
 * One database on one server of a cluster. {@link io.ibid.cluster.replica.Replica} runs the protocol of
 * {@code core.replication} with threads, a folder and a {@link io.ibid.cluster.replica.ReplicationLog}, which in
 * production is a Kafka partition. See docs/internals/replication.md.
 */
@NullMarked
package io.ibid.cluster.replica;

import org.jspecify.annotations.NullMarked;
