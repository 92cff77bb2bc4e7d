/**
 * Replicates a store's batches through a log that another system keeps in order and available, such as a Kafka
 * partition. The log may lose, delay, reorder and duplicate the records that are sent to it, but shows every reader the
 * same records. docs/internals/replication.md explains the protocol.
 *
 * <p>Every replica, the leader too, writes to its store only the batches that it has read from the log
 * ({@link io.ibid.core.replication.Replay}). A leader is a replica that also proposes batches, and shows them to its
 * database on top of that store until they come back ({@link io.ibid.core.replication.Term}).
 * {@link io.ibid.core.replication.Replication} joins the two and decides when to claim and to step down.
 *
 * <p>Nothing here blocks or locks. The caller serializes the calls for one replica, and does the waiting.
 */
@NullMarked
package io.ibid.core.replication;

import org.jspecify.annotations.NullMarked;
