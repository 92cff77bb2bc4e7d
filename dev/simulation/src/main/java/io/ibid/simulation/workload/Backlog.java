package io.ibid.simulation.workload;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.Simulation;
import io.ibid.simulation.network.SimulatedNetwork.Connection;
import io.ibid.simulation.oracle.Violation;
import io.ibid.simulation.population.SimulatedQuery;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Invariant I19: delivery makes progress. One peer writes a backlog while it is cut off. Then every connection breaks
 * after it has carried an eighth of the backlog's size. The backlog must reach all peers before any pair of them has
 * exchanged a few times its size. One
 * thread.
 */
public final class Backlog {

    /** The subscription that all peers have from the start, in the runs that end with a backlog. */
    public static final SimulatedQuery SUBSCRIPTION = SimulatedQuery.whole("backlog");

    private static final int BYTES = 64_000;
    private static final int CONNECTION_BYTES = BYTES / 8;

    /** Two peers of a mesh may each send the backlog to the other, and each session has a handshake. */
    private static final int OVERHEAD_FACTOR_MAX = 4;

    private static final int DOCUMENTS = 32;
    private static final long DEADLINE_US = 900_000_000;
    private static final long POLL_US = 250_000;

    private enum Shape {
        MANY_TRANSACTIONS,
        ONE_TRANSACTION,
        ONE_DOCUMENT
    }

    private final Simulation simulation;
    private final SplittableRandom random;
    private final Shape shape;
    private final List<DocumentKey> keys;
    private final long pairBytesMax;
    private final IdentityHashMap<Connection, Integer> bytesByConnection = new IdentityHashMap<>();
    private final Map<String, Integer> bytesByPair = new TreeMap<>();

    /** @param mayBeBackfilling whether new logins may still be fetching the server's documents over the same links */
    public Backlog(Simulation simulation, SplittableRandom random, boolean mayBeBackfilling) {
        this.simulation = simulation;
        this.random = random;
        this.shape = Shape.values()[random.nextInt(Shape.values().length)];
        this.keys = IntStream.range(0, shape == Shape.ONE_DOCUMENT ? 1 : DOCUMENTS)
                .mapToObj(number -> new DocumentKey(SUBSCRIPTION.collection(), SimulatedQuery.id(0, number)))
                .toList();
        long backfillBytes = mayBeBackfilling ? storedBytes(simulation.peers().getFirst()) : 0;
        this.pairBytesMax = OVERHEAD_FACTOR_MAX * (BYTES + backfillBytes);
    }

    private static long storedBytes(SimulatedPeer peer) {
        long bytes = 0;
        try (Published state = Objects.requireNonNull(peer.process()).database().published();
                ChangeScan scan = state.changes(null, 0, null)) {
            for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                Record record = entry.evicted() ? null : state.record(entry.key());
                bytes += record == null ? 0 : record.sizeBytes();
            }
        }
        return bytes;
    }

    /** Writes the backlog, and checks its delivery. All peers must be running, and the other faults must have ended. */
    public void deliver() {
        SimulatedPeer author =
                simulation.peers().get(random.nextInt(simulation.peers().size()));
        simulation.trace(author.address(), "backlog", shape);
        simulation.peers().forEach(other -> simulation.network().cut(author.address(), other.address()));
        simulation.network().died(author.address(), true);
        for (List<DocumentKey> part :
                shape == Shape.MANY_TRANSACTIONS ? keys.stream().map(List::of).toList() : List.of(keys)) {
            simulation.write(author, transaction -> part.forEach(key -> insert(transaction, key)), () -> {});
        }
        await(List.of(author));
        simulation.network().onArrival(this::onArrival);
        simulation.network().healAll();
        await(simulation.peers());
    }

    private void insert(Transaction transaction, DocumentKey key) {
        byte[] bytes = new byte[BYTES / keys.size() / 2];
        random.nextBytes(bytes);
        Value.Struct document = Value.Struct.builder()
                .put("_id", key.id().value())
                .put("text", Value.of(HexFormat.of().formatHex(bytes)))
                .build();
        transaction.insert(key.collection(), document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
    }

    private void onArrival(Connection end, int channel, int bytes) {

        String pair =
                end.from().compareTo(end.to()) < 0 ? end.from() + " and " + end.to() : end.to() + " and " + end.from();
        // A photo may still be in flight. It counts towards breaking the connection, but not towards the limit of the
        // pair.
        if (channel != ChannelId.ATTACHMENTS.number()) {
            bytesByPair.merge(pair, bytes, Integer::sum);
        }
        if (bytesByConnection.merge(end, bytes, Integer::sum) >= CONNECTION_BYTES) {
            simulation.trace(end.from(), "reset", end.to());
            end.reset();
        }
    }

    private void await(List<SimulatedPeer> peers) {
        long deadlineUs = simulation.time().nowUs() + DEADLINE_US;
        for (SimulatedPeer peer : peers) {
            while (!hasAll(peer)) {
                if (simulation.time().nowUs() >= deadlineUs
                        || bytesByPair.values().stream().anyMatch(bytes -> bytes > pairBytesMax)) {
                    throw new Violation(
                            "I19",
                            peer.address() + " lacks a backlog of " + BYTES + " bytes (" + shape
                                    + ") after these bytes: " + bytesByPair);
                }
                simulation.time().runUntil(simulation.time().nowUs() + POLL_US);
            }
        }
    }

    private boolean hasAll(SimulatedPeer peer) {
        try (Published state = Objects.requireNonNull(peer.process()).database().published()) {
            return keys.stream().allMatch(key -> state.record(key) != null);
        }
    }
}
