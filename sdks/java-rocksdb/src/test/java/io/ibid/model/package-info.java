/**
 * A model-based test of the real stack: the public SDK, the caches, the journal, RocksDB, real folders and a loopback
 * socket.
 *
 * <p>Start with {@code RealStackTest} and {@code Scenario}. A scenario draws an {@code Operation} from the
 * {@code Workload}, applies it to a plain map, has a {@code PeerProcess} execute it, and compares the two. Each peer is
 * an {@code App} in a JVM of its own, so that it can have a small heap and be killed.
 *
 * <p>The model needs no CRDT, because each {@code SyncedCollection} has one writer at a time. Concurrent writes to one
 * document are the simulator's subject.
 */
package io.ibid.model;
