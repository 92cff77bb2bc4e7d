/**
 * One database: {@link io.ibid.core.database.Database} creates and connects the store, live queries, sync and the side
 * channels.
 *
 * <p>A write takes the {@link io.ibid.core.database.WritePath}. It queues for the {@code WriteLock}, whose holder
 * decides and writes on its own thread. The loop only keeps the order: the {@code CommitPipeline} fsyncs written
 * batches in groups, and the {@code CommitPublisher} passes each durable commit to live queries and then to sessions.
 * Everything that blocks runs off the loop, through {@code Env}. In the simulation all of it runs inline, in virtual
 * time.
 */
@NullMarked
package io.ibid.core.database;

import org.jspecify.annotations.NullMarked;
