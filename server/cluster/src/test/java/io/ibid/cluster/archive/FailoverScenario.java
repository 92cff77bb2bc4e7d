package io.ibid.cluster.archive;

import static io.ibid.cluster.archive.ArchivedServer.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.control.ControlState;
import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.cluster.replica.MemoryLog;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.server.backup.Restore;
import io.ibid.server.database.ArchivedSpan;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.RestorePoint;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three replicas that archive one database in turn. The model is the list of acknowledged states: a restore gives exactly the state that it is asked for, and may refuse only one that a leader without an archive has cut off.
 */
final class FailoverScenario implements AutoCloseable {
    enum Ending {
        /** The leader resigns, and archives its last writes if it can. */
        HANDOVER,

        /** The leader loses the log, the archive and its spool at once, with a write that the log never gets. */
        KILL,

        /** The leader loses the log, and uploads again only when its successor serves. */
        PAUSE
    }

    private record State(long commit, Instant time, List<Integer> orders) {}

    private record Node(int number, ArchivedReplica server, FaultyStore store) {}

    private final Path root;
    private final @Nullable EncryptionKey key;
    private final ObjectStore archive;
    private final MemoryLog log = new MemoryLog();
    private final ControlState catalog = ControlState.EMPTY.with(ArchivedReplica.creation(MAIN));

    /** The leader comes first. */
    private final Deque<Node> nodes = new ArrayDeque<>();

    private final List<String> steps = new ArrayList<>();
    private final List<Integer> orders = new ArrayList<>();
    private final List<State> states = new ArrayList<>();
    private final Set<State> promised = new HashSet<>();

    /** The states since the first flush after the last term without an archive; null before that flush. */
    private @Nullable List<State> chain;

    private final Set<State> lastBeforeGaps = new HashSet<>();
    private boolean isOutage;
    private int unarchivedTerms;
    private int restores;

    FailoverScenario(Path root, @Nullable EncryptionKey key) {
        this.root = root;
        this.key = key;
        this.archive = new FolderStore(root.resolve("archive"));
        IntStream.range(0, 3).forEach(number -> nodes.add(open(number)));
        leader().lead();
        flush();
        write();
    }

    static void run(long seed, Path root) {
        SplittableRandom random = new SplittableRandom(seed);
        try (FailoverScenario scenario = new FailoverScenario(
                root, seed % 4 == 0 ? new EncryptionKey(JcaProvider.INSTANCE, new byte[32]) : null)) {
            try {
                for (int step = 0; step < 20; step++) {
                    scenario.step(random);
                }
                scenario.flush();
                scenario.checkNewest();
                for (int i = 0; i < 2; i++) {
                    scenario.checkState(random.nextInt(scenario.states.size()), i == 0);
                }
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed + " after " + scenario.steps + ": " + e, e);
            }
        }
    }

    private void step(SplittableRandom random) {
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3 -> failOver(Ending.values()[random.nextInt(Ending.values().length)]);
            case 4 -> beginOutage();
            case 5, 6 -> flush();
            case 7, 8 -> trim();
            case 9 -> failRequest(FaultyStore.Fate.values()[random.nextInt(1, FaultyStore.Fate.values().length)]);
            case 10 -> leadWithoutArchive(random.nextBoolean());
            default -> write();
        }
    }

    private Node open(int number) {
        FaultyStore store = new FaultyStore(archive);
        if (isOutage) {
            store.disconnectAfter(0);
        }
        return new Node(
                number, open(number, new ArchiveSettings(() -> store, ArchiveSettings.STANDARD_RETENTION)), store);
    }

    private ArchivedReplica open(int number, @Nullable ArchiveSettings settings) {
        return new ArchivedReplica(
                ArchivedReplica.first(root.resolve("data" + number), key), MAIN, log, () -> catalog, settings);
    }

    private ArchivedReplica leader() {
        return nodes.getFirst().server();
    }

    void write() {
        write(leader());
    }

    private void write(ArchivedReplica server) {
        steps.add("write " + states.size());
        long commit;
        if (orders.size() == 3) {
            commit = server.execute("DELETE FROM orders WHERE true");
            orders.clear();
        } else {
            commit = server.order(states.size());
            orders.add(states.size());
        }
        states.add(new State(commit, Instant.now(), List.copyOf(orders)));
        if (chain != null) {
            chain.add(states.getLast());
        }
    }

    /** Makes the archive unreachable for all servers until the next flush. */
    void beginOutage() {
        steps.add("outage");
        isOutage = true;
        nodes.forEach(node -> node.store().disconnectAfter(0));
    }

    private void failRequest(FaultyStore.Fate fate) {
        steps.add(fate.name());
        nodes.getFirst().store().plan(List.of(fate));
    }

    void flush() {
        steps.add("flush");
        isOutage = false;
        nodes.forEach(node -> node.store().reconnect());
        leader().flush();
        chain = Objects.requireNonNullElseGet(chain, ArrayList::new);
        promised.addAll(chain);
    }

    /** Trims as much of the log as the archive allows. */
    void trim() {
        steps.add("trim");
        long end = log.end();
        nodes.forEach(node -> Wait.until(() -> node.server().replica.status().offset() >= end));
        log.trimBefore(Math.min(end, leader().neededOffset()));
    }

    /** Waits until the archive needs none of the present records, as an erasure demands, and trims them. */
    void trimAll() {
        long end = log.end();
        Wait.until(() -> leader().neededOffset() >= end);
        trim();
    }

    void failOver(Ending ending) {
        steps.add(ending.name());
        Node old = nodes.removeFirst();
        DatabaseArchive deposed = old.server().archive();
        try (ArchivedReplica server = old.server()) {
            if (ending == Ending.HANDOVER) {
                server.replica.resign().join();
            } else {
                old.store().disconnectAfter(0);
                server.log.appends = false;
                server.log.reads = false;
            }
            if (ending == Ending.KILL) {
                CompletableFuture.runAsync(() -> server.order(-1), Thread.ofPlatform()::start)
                        .exceptionally(unconfirmed -> null)
                        .completeOnTimeout(null, 50, TimeUnit.MILLISECONDS)
                        .join();
            }
            leader().lead();
            if (ending == Ending.PAUSE && !isOutage) {
                write();
                flush();
                old.store().reconnect();
            }
        }
        assertThat(deposed.status().otherBranches()).isEmpty();
        nodes.add(open(old.number()));
    }

    /** @param makesCommit whether that leader writes a document, or only local state such as an API key */
    void leadWithoutArchive(boolean makesCommit) {
        steps.add("no archive");
        chain = null;
        states.reversed().stream().filter(promised::contains).findFirst().ifPresent(lastBeforeGaps::add);
        unarchivedTerms++;
        leader().replica.resign().join();
        Node restarted = nodes.removeLast();
        restarted.server().close();
        try (ArchivedReplica plain = open(restarted.number(), null)) {
            plain.lead();
            plain.database().localState().put("keys", "key " + unarchivedTerms, Value.TRUE);
            if (makesCommit) {
                write(plain);
            }
        }
        nodes.add(open(restarted.number()));
        leader().lead();
    }

    /** Checks after a flush that there is one branch, which has everything, and that an undo can pass every failover. */
    void checkNewest() throws IOException {
        try (ArchivedServer restored = restore(RestorePoint.NEWEST)) {
            assertThat(restored.orders(MAIN)).isEqualTo(orders);
            assertThat(restored.database(MAIN).localState().list("keys")).hasSize(unarchivedTerms);
        }
        DatabaseArchive.Status status = leader().archive().status();
        assertThat(status.otherBranches()).isEmpty();
        assertThat(status.verification().damage()).isEmpty();
        if (chain != null && !chain.isEmpty()) {
            try (ArchivedSpan span = leader().archive()
                    .openSpan(new RestorePoint.Commit(chain.getFirst().commit()), RestorePoint.NEWEST)) {
                List<Long> commits = new ArrayList<>(List.of(span.commit()));
                while (span.applyNextCommit(operation -> {})) {
                    commits.add(span.commit());
                }
                assertThat(commits)
                        .containsAll(chain.stream().map(State::commit).toList());
            }
        }
    }

    /** Restores the state after a write, and returns false if the restore has refused. */
    boolean checkState(int index, boolean byTime) throws IOException {
        State state = states.get(index);
        steps.add("restore " + state + (byTime ? " by time" : ""));
        try (ArchivedServer restored =
                restore(byTime ? new RestorePoint.Time(state.time()) : new RestorePoint.Commit(state.commit()))) {
            assertThat(restored.orders(MAIN)).isEqualTo(state.orders());
            return true;
        } catch (IbidException refusal) {
            // The archive cannot tell how long the last state before a gap has lasted.
            boolean isBeforeGap = lastBeforeGaps.contains(state);
            if (refusal.code() != ErrorCode.IO_NOT_FOUND || (promised.contains(state) && !(byTime && isBeforeGap))) {
                throw refusal;
            }
            return false;
        }
    }

    private ArchivedServer restore(RestorePoint point) throws IOException {
        Path folder = root.resolve("restored" + ++restores);
        synchronized (archive) {
            ArchiveRestore.run(
                    archive,
                    folder,
                    new ArchiveRestore.Request(
                            point, null, null, key, Restore.OnDamage.REFUSE, Restore.Amendment.NONE, false));
        }
        return new ArchivedServer(folder, null, key);
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.server().close());
    }
}
