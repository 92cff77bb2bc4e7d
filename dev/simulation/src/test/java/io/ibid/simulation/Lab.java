package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.database.Database;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.Oracle;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A small simulation without faults, for scripted scenarios. Its peers act only when the test calls them, its links
 * take one millisecond, and every frame is recorded.
 */
final class Lab {
    private static final int LENGTH_BYTES = 4;

    final VirtualTime time = new VirtualTime();
    final SimulatedNetwork network;
    final List<SimulatedPeer> peers = new ArrayList<>();
    final List<Sent> sent = new ArrayList<>();
    final List<String> commits = new ArrayList<>();
    private final Machine machine;
    private final SplittableRandom random = new SplittableRandom(1);

    /** While set, PINGs are not recorded, because there are millions. */
    private boolean daysPass;

    /** A sent frame and its messages. {@code bytes} is its size on TCP. */
    record Sent(String from, String to, int bytes, List<Message> messages, long atUs) {
        List<String> labels() {
            return messages.stream().map(Message::label).toList();
        }
    }

    Lab() {
        this(Machine.quick(8 << 20, 1 << 20, 256 << 20), 500);
    }

    Lab(long stagedBytesInMemoryMax, long creditBytes, long unitBytesMax) {
        this(Machine.quick(stagedBytesInMemoryMax, creditBytes, unitBytesMax), 500);
    }

    /** Returns a lab whose links have a limited bandwidth. */
    static Lab slow(long bytesPerSecond) {
        return new Lab(Machine.quick(8 << 20, 1 << 20, 256 << 20).slow(bytesPerSecond), 500);
    }

    /** Returns a lab with limited bandwidth, and a limit on the bytes that a session stages in memory. */
    static Lab slow(long bytesPerSecond, long stagedBytesInMemoryMax) {
        return new Lab(Machine.quick(stagedBytesInMemoryMax, 1 << 20, 256 << 20).slow(bytesPerSecond), 500);
    }

    /**
     * Returns a lab whose frames are in flight for some tens of milliseconds, and occasionally for up to half a second.
     */
    static Lab distant() {
        return new Lab(Machine.quick(8 << 20, 1 << 20, 256 << 20), 500_000);
    }

    /** As {@link #distant}, with CHUNKs so small that the sender does not follow each with a PING. */
    static Lab distantWithSmallChunks() {
        return new Lab(new Machine(1, 100, 1_000, 1L << 40, 0, 100, 1 << 20, 8 << 20, 256 << 20, false), 500_000);
    }

    /** Returns a lab with limited bandwidth, in which first backfills become visible progressively. */
    static Lab showing(long bytesPerSecond) {
        return new Lab(
                Machine.quick(8 << 20, 1 << 20, 256 << 20).slow(bytesPerSecond).showing(), 500);
    }

    /** Returns a lab whose disks are so slow that thousands of commits share an fsync. */
    static Lab crowded() {
        Machine machine = new Machine(1, 1, 500_000, 1L << 40, 0, 16 << 10, 1 << 20, 8 << 20, 256 << 20, false);
        return new Lab(machine, 500);
    }

    private Lab(Machine machine, long latencyUsMax) {
        this.machine = machine;
        network = new SimulatedNetwork(time, random.split(), latencyUsMax, machine.bytesPerSecond());
        recordFrames();
    }

    /** Records the frames in {@link #sent}. Needed again after a test has replaced the network's tap. */
    void recordFrames() {
        TreeMap<String, FrameReader> readers = new TreeMap<>();
        network.addTap((from, to, frame) -> {
            if (frame[0] != 0) {
                return; // of another channel than the session's
            }
            FrameReader reader =
                    isGreeting(frame) ? new FrameReader() : readers.getOrDefault(from + to, new FrameReader());
            readers.put(from + to, reader);
            reader.open(frame);
            List<Message> messages = new ArrayList<>();
            for (Message message = reader.next(); message != null; message = reader.next()) {
                messages.add(message);
            }
            if (!daysPass || !messages.stream().allMatch(Message.Ping.class::isInstance)) {
                sent.add(new Sent(from, to, LENGTH_BYTES + frame.length, messages, time.nowUs()));
            }
        });
    }

    static boolean isGreeting(byte[] frame) {
        return frame[2] == 1;
    }

    SimulatedPeer peer(boolean isServer) {
        return peer(isServer, SimulatedPeer.DATABASE);
    }

    SimulatedPeer peer(boolean isServer, String databaseId) {
        return peer(machine, isServer, databaseId);
    }

    /** Returns a device whose fsyncs take seconds. */
    SimulatedPeer deviceWithSlowDisk() {
        return peer(machine.withSlowDisks(3_000_000), false, SimulatedPeer.DATABASE);
    }

    private SimulatedPeer peer(Machine machine, boolean isServer, String databaseId) {
        SimulatedPeer peer =
                new SimulatedPeer(time, network, machine, random.split(), peers.size(), isServer, databaseId);
        peers.add(peer);
        return peer;
    }

    void start(SimulatedPeer peer, List<SimulatedPeer> dials, String... queries) {
        SimulatedPeer.Process process =
                peer.start(dials.stream().map(SimulatedPeer::address).toList(), List.of(queries));
        process.database().listen(commit -> record(peer, commit));
    }

    private void record(SimulatedPeer peer, Commit commit) {
        StringBuilder line = new StringBuilder(peer.address() + (commit.origin() == null ? " commit" : " unit"));
        commit.touched()
                .forEach(touch -> line.append(touch.evicted() ? " -" : " ").append(Oracle.name(touch.key())));
        commits.add(line.toString());
    }

    void run(long ms) {
        daysPass = ms >= TimeUnit.DAYS.toMillis(1);
        time.runUntil(time.nowUs() + ms * 1_000);
        daysPass = false;
    }

    /** Runs one local transaction, and waits for it. */
    void write(SimulatedPeer peer, Consumer<Transaction> writes) {
        List<Decided> outcome = begin(peer, writes);
        while (outcome.isEmpty()) {
            run(1);
        }
        assertThat(outcome.getFirst()).isInstanceOf(Decided.Committed.class);
    }

    /** Starts a local transaction without waiting. The returned list receives its outcome. */
    List<Decided> begin(SimulatedPeer peer, Consumer<Transaction> writes) {
        List<Decided> outcome = new ArrayList<>();
        Database database = process(peer).database();
        database.writer()
                .submit(
                        head -> {
                            Transaction transaction =
                                    head.transaction(database.settings().writing());
                            writes.accept(transaction);
                            return transaction.seal();
                        },
                        outcome::add);
        return outcome;
    }

    static SimulatedPeer.Process process(SimulatedPeer peer) {
        SimulatedPeer.Process process = peer.process();
        if (process == null) {
            throw new AssertionError(peer.address() + " does not run");
        }
        return process;
    }

    void subscribe(SimulatedPeer peer, String query) {
        process(peer).subscribe(query(query));
    }

    void unsubscribe(SimulatedPeer peer, String query) {
        process(peer).unsubscribe(query(query));
    }

    private static SubscriptionQuery query(String text) {
        return SubscriptionQuery.ofCanonical(text, Value.Struct.EMPTY);
    }

    static void insert(Transaction transaction, String collection, String id, Object... fields) {
        Value.Struct.Builder document = Value.Struct.builder().put("_id", Value.of(id));
        for (int i = 0; i < fields.length; i += 2) {
            document.put((String) fields[i], value(fields[i + 1]));
        }
        transaction.insert(collection, document.build(), Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
    }

    static void set(Transaction transaction, String collection, String id, String field, Object value) {
        assertThat(transaction.update(
                        collection,
                        DocumentId.of(Value.of(id)),
                        List.of(new Modification.Set(Path.of(field), value(value))),
                        Typing.FLEXIBLE))
                .isTrue();
    }

    static void delete(Transaction transaction, String collection, String id) {
        assertThat(transaction.delete(collection, DocumentId.of(Value.of(id)))).isTrue();
    }

    /** Discards the present user's work, as the deletion of its row in system:undelivered does. */
    static void giveUp(Transaction transaction, String collection, String id) {
        assertThat(transaction.giveUp(collection, DocumentId.of(Value.of(id)), null))
                .isTrue();
    }

    static void evict(Transaction transaction, String collection, String id) {
        assertThat(transaction.evict(collection, DocumentId.of(Value.of(id)))).isTrue();
    }

    private static Value value(Object value) {
        return switch (value) {
            case Value given -> given;
            case String text -> Value.of(text);
            default -> Value.of(((Integer) value).longValue());
        };
    }

    /** Returns the field as JSON-like text, or "nothing" if the document or the field does not exist. */
    static String field(SimulatedPeer peer, String collection, String id, String field) {
        try (Published state = process(peer).database().published()) {
            Record record = state.record(new DocumentKey(collection, DocumentId.of(Value.of(id))));
            return switch (record == null ? Value.MISSING : record.row().field(Path.of(field))) {
                case Value.Missing missing -> "nothing";
                case Value.Text text -> text.value();
                case Value.Int number -> Long.toString(number.value());
                case Value other -> other.toString();
            };
        }
    }

    /** Returns whether the peer has any record of the document, including a tombstone. */
    static boolean knows(SimulatedPeer peer, String collection, String id) {
        try (Published state = process(peer).database().published()) {
            return state.record(new DocumentKey(collection, DocumentId.of(Value.of(id)))) != null;
        }
    }

    static long head(SimulatedPeer peer) {
        try (Published state = process(peer).database().published()) {
            return state.commitId();
        }
    }

    static Value.Struct row(SimulatedPeer peer, String collection, String id) {
        for (var system : process(peer).database().sync().systemCollections()) {
            if (system.name().equals(collection)) {
                for (Value.Struct row : system.rows()) {
                    if (row.get("_id").equals(Value.of(id))) {
                        return row;
                    }
                }
            }
        }
        throw new AssertionError("no row " + id + " in system:" + collection);
    }

    /** Clears the recorded frames, runs the scenario, and returns its bytes in both directions. */
    int bytesWhile(Runnable scenario) {
        sent.clear();
        scenario.run();
        return sent.stream().mapToInt(Sent::bytes).sum();
    }

    List<String> labels() {
        return sent.stream().flatMap(frame -> frame.labels().stream()).toList();
    }

    /** Returns the code and the text of each ERROR. */
    List<String> errors() {
        return sent.stream()
                .flatMap(frame -> frame.messages().stream())
                .filter(Message.Fault.class::isInstance)
                .map(Message.Fault.class::cast)
                .map(fault -> fault.code() + " " + fault.text())
                .toList();
    }

    /** Returns the reasons why resume tokens were rejected. */
    List<Message.Reset.Reason> resets() {
        return sent.stream()
                .flatMap(frame -> frame.messages().stream())
                .filter(Message.Reset.class::isInstance)
                .map(message -> ((Message.Reset) message).reason())
                .toList();
    }
}
