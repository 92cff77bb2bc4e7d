package io.ibid.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.peer.runtime.folder.StoreKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * One run of two peers against the model. The seed decides the thresholds, the heaps, which peer has which store, the
 * documents and the steps. It does not decide how threads and processes interleave, so a failure that depends on timing
 * may need several attempts.
 */
final class Scenario implements AutoCloseable {
    /** Stands for the id of a commit that was never acknowledged. */
    private static final long UNKNOWN_COMMIT_ID = Long.MAX_VALUE;

    private final long seed;
    private final boolean hasTinyThresholds;
    private final RandomGenerator random;
    private final PeerProcess ann;
    private final PeerProcess bob;
    private final List<PeerProcess> peers;
    private final List<SyncedCollection> synced;
    private final ModelCollection drafts;
    private final List<ModelCollection> collections;
    private final List<Runnable> steps = new ArrayList<>();
    private final List<String> trace = new ArrayList<>();

    /**
     * Odd seeds have tiny thresholds, and half of them have documents to match. Every tenth seed has more data than
     * heap.
     */
    Scenario(long seed, Path folder) {
        this.seed = seed;
        hasTinyThresholds = seed % 2 != 0;
        random = new SplittableRandom(seed);
        List<StoreKind> stores = Arrays.asList(StoreKind.SORTED_FILES, StoreKind.ROCKSDB);
        Collections.rotate(stores, (int) (seed / 4));
        ann = new PeerProcess("ann", folder, 64, stores.getFirst());
        bob = new PeerProcess("bob", folder, pick(List.of(64, 96, 512)), stores.getLast());
        peers = List.of(ann, bob);
        int divisor = seed % 4 == 1 ? 100 : 1;
        synced = List.of(
                new SyncedCollection(
                        "orders", new Workload(random, "orders", seed % 10 == 0 ? 50 : 5, divisor), ann, bob),
                new SyncedCollection("stock", new Workload(random, "stock", 2, divisor), bob, ann));
        drafts = new ModelCollection("drafts", new Workload(random, "drafts", 4, divisor), ann);
        collections = List.of(synced.getFirst(), synced.getLast(), drafts);

        addStep(14, () -> execute(pick(collections)));
        addStep(4, () -> executeWithoutWaiting(pick(collections)));
        addStep(10, () -> transact(pick(collections)));
        addStep(10, () -> query(pick(collections)));
        addStep(4, () -> changeIndex(pick(collections)));
        addStep(3, () -> observe(pick(collections)));
        addStep(2, this::evictDrafts);
        addStep(2, () -> evictOnFollower(pick(synced)));
        addStep(1, () -> evictOnWriter(pick(synced)));
        addStep(3, () -> resubscribe(pick(synced)));
        addStep(1, () -> swapRoles(pick(synced)));
        addStep(3, () -> settle(pick(synced)));
        addStep(2, () -> goOffline(pick(peers)));
        addStep(1, () -> reopen(pick(peers)));
        addStep(1, () -> kill(pick(peers)));
        addStep(1, () -> killInMidStatement(pick(collections)));
    }

    private void addStep(int times, Runnable step) {
        steps.addAll(Collections.nCopies(times, step));
    }

    /** Takes all steps, in an order that the seed decides. */
    void run() {
        try {
            start();
            Collections.shuffle(steps, random);
            steps.forEach(Runnable::run);
            finish();
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(report(failure), failure);
        }
    }

    private void start() {
        peers.forEach(this::launch);
        connect();
        for (ModelCollection collection : collections) {
            changeIndex(collection);
            changeIndex(collection);
            observe(collection);
            collection.workload.initialLoad().forEach(batch -> execute(collection, List.of(batch)));
            collection.compare();
        }
    }

    private void finish() {
        backfillFromNothing(synced.getLast());
        for (SyncedCollection collection : synced) {
            replicateFully(collection);
            collection.compareBodies(collection.follower);
        }
        collections.forEach(collection -> collection.compareBodies(collection.writer));
        for (PeerProcess peer : peers.reversed()) {
            note("%s closes, and its folder is checked", peer);
            peer.tell(App::close);
            assertThat(Inspection.run(DatabaseOptions.peer(peer.folder(), App.DATABASE)))
                    .as("findings in the folder of %s", peer)
                    .isEmpty();
            assertThat(peer.log())
                    .as("the log of %s", peer)
                    .noneMatch(line -> line.contains("ERROR") || line.contains("broke the protocol"));
        }
    }

    // Statements

    private void execute(ModelCollection collection) {
        execute(collection, List.of(collection.workload.write()));
        collection.compare();
    }

    private void executeWithoutWaiting(ModelCollection collection) {
        execute(collection, draw(2, () -> writeOrQuery(collection)));
        collection.compare();
    }

    private void execute(ModelCollection collection, List<Operation> operations) {
        List<Statement> statements = statements(operations);
        statements.forEach(statement -> note("%s executes %s", collection.writer, statement));
        List<App.Answer> answers = collection.writer.ask(app -> app.execute(statements));
        for (int i = 0; i < operations.size(); i++) {
            collection.commit(operations.subList(i, i + 1), answers.subList(i, i + 1));
        }
    }

    private void transact(ModelCollection collection) {
        List<Operation> operations = draw(random.nextInt(1, 9), () -> writeOrQuery(collection));
        List<Statement> statements = statements(operations);
        boolean commit = random.nextInt(3) > 0;
        statements.forEach(statement -> note("%s executes in a transaction %s", collection.writer, statement));
        note("%s %s", collection.writer, commit ? "commits" : "rolls back");
        List<App.Answer> answers = collection.writer.ask(app -> app.transact(statements, commit));
        if (commit) {
            collection.commit(operations, answers);
        } else {
            collection.after(operations, answers);
        }
        collection.compare();
    }

    private Operation writeOrQuery(ModelCollection collection) {
        return random.nextInt(3) > 0 ? collection.workload.write() : collection.workload.query(Condition.ALL);
    }

    private void query(ModelCollection collection) {
        for (Operation query : draw(3, () -> collection.workload.query(Condition.ALL))) {
            note("%s executes %s", collection.writer, query.statement());
            collection.compare(collection.writer, query);
        }
    }

    private void changeIndex(ModelCollection collection) {
        for (PeerProcess peer : collection.peers()) {
            Statement statement = collection.workload.indexChange();
            note("%s executes %s", peer, statement);
            peer.require(statement);
        }
        collection.compare();
    }

    private void observe(ModelCollection collection) {
        Operation query = collection.workload.query(Condition.ALL);
        note("%s observe %s", collection.peers(), query.statement());
        collection.observe(collection.name + random.nextInt(3), query);
        collection.compare();
    }

    private void evictDrafts() {
        execute(drafts, List.of(drafts.workload.evict()));
        drafts.compare();
    }

    // Sync

    private void evictOnFollower(SyncedCollection collection) {
        Statement eviction = collection.workload.evict().statement();
        note("%s, the follower, executes %s", collection.follower, eviction);
        collection.evictOnFollower(eviction);
        collection.compare();
    }

    /** Also evicts changes that have not synced yet. They must still reach the follower, and return from there. */
    private void evictOnWriter(SyncedCollection collection) {
        replicateFully(collection);
        goOffline(collection.writer);
        execute(collection, List.of(collection.workload.updateAll()));
        Operation eviction = collection.workload.evict();
        note("%s executes %s", collection.writer, eviction.statement());
        collection.after(List.of(eviction), List.of(collection.writer.execute(eviction.statement())));
        note("%s reconnects and waits for the documents to return", collection.writer);
        connect();
        collection.awaitEvictedOnWriter();
        collection.compare();
    }

    private void resubscribe(SyncedCollection collection) {
        Condition filter = collection.workload.filter();
        note("%s subscribes to %s", collection.follower, filter.in(collection.name));
        collection.resubscribe(filter);
        collection.compare();
    }

    private void backfillFromNothing(SyncedCollection collection) {
        collection.writer.require(new Statement("CREATE INDEX IF NOT EXISTS kinds ON " + collection.name + " (kind)"));
        for (Condition filter : collection.workload.narrowFilters()) {
            note("%s evicts all, and subscribes to %s", collection.follower, filter.in(collection.name));
            collection.resubscribe(Condition.idIn(List.of("none")));
            settle(collection);
            collection.evictOnFollower(new Statement("EVICT FROM " + collection.name + " WHERE true"));
            collection.resubscribe(filter);
            execute(collection, List.of(collection.workload.upsert()));
            settle(collection);
        }
    }

    private void swapRoles(SyncedCollection collection) {
        replicateFully(collection);
        note("%s takes over writing %s", collection.follower, collection);
        collection.swapRoles();
        collection.compare();
    }

    private void replicateFully(SyncedCollection collection) {
        note("%s subscribes to all of %s", collection.follower, collection);
        collection.resubscribe(Condition.ALL);
        settle(collection);
    }

    private void settle(SyncedCollection collection) {
        note("%s catches up with %s", collection.follower, collection);
        connect();
        collection.settle();
    }

    /** Lasts until a step needs the link, or a peer restarts. */
    private void goOffline(PeerProcess peer) {
        note("%s stops sync", peer);
        peer.tell(App::stopSync);
        forgetPortOf(peer);
    }

    /** Each start of sync opens another port, so Bob is told Ann's current one. */
    private void connect() {
        String address = ann.ask(App::startSync);
        bob.tell(app -> app.dialOnly(List.of(address)));
        bob.ask(App::startSync);
    }

    /** Keeps Bob from dialling a port that Ann has given up, and that another test may get. */
    private void forgetPortOf(PeerProcess peer) {
        if (peer.equals(ann)) {
            bob.tell(app -> app.dialOnly(List.of()));
        }
    }

    // Restarts

    private void reopen(PeerProcess peer) {
        note("%s closes and reopens", peer);
        peer.tell(App::close);
        forgetPortOf(peer);
        open(peer);
        connect();
        compareAfterRestart(peer);
    }

    private void kill(PeerProcess peer) {
        note("%s is killed", peer);
        relaunch(peer);
        compareAfterRestart(peer);
    }

    /**
     * Times an UPDATE of all documents, and kills the peer while it repeats the UPDATE. Afterwards the UPDATE must be
     * complete or absent.
     */
    private void killInMidStatement(ModelCollection collection) {
        PeerProcess peer = collection.writer;
        Operation update = collection.workload.updateAll();
        long startNs = System.nanoTime();
        execute(collection, List.of(update));
        Duration delay = Duration.ofNanos((long) ((System.nanoTime() - startNs) * random.nextDouble(0.2, 1)));

        note("%s is killed %d ms into the same statement", peer, delay.toMillis());
        List<Statement> statements = statements(List.of(update));
        Optional<List<App.Answer>> answers = peer.askAndKillAfter(delay, app -> app.execute(statements));
        relaunch(peer);
        if (answers.isPresent()) {
            collection.commit(List.of(update), answers.get());
        } else if (collection
                .difference(peer, Operation.outlines(collection.name, Condition.ALL))
                .isPresent()) {
            note("the statement was not acknowledged, but has left something");
            NavigableMap<String, Document> updated = new TreeMap<>(collection.documents);
            update.applyTo(updated);
            collection.commit(updated, UNKNOWN_COMMIT_ID);
        }
        // One more commit gives the follower a known commit id to reach.
        execute(collection, List.of(update));
        compareAfterRestart(peer);
    }

    private void relaunch(PeerProcess peer) {
        peer.kill();
        forgetPortOf(peer);
        launch(peer);
        connect();
    }

    private void launch(PeerProcess peer) {
        peer.launch();
        if (hasTinyThresholds) {
            long tuningSeed = seed;
            peer.tell(app -> app.shrinkThresholds(tuningSeed));
        }
        open(peer);
    }

    private void open(PeerProcess peer) {
        String folder = peer.folder().toString();
        peer.tell(app -> app.open(folder));
        collectionsOf(peer).forEach(collection -> collection.registerOn(peer));
    }

    private void compareAfterRestart(PeerProcess peer) {
        for (ModelCollection collection : collectionsOf(peer)) {
            collection.compare();
            if (collection.writer.equals(peer)) {
                collection.compareBodies(peer);
            }
        }
    }

    // Helpers

    private List<ModelCollection> collectionsOf(PeerProcess peer) {
        return collections.stream()
                .filter(collection -> collection.peers().contains(peer))
                .toList();
    }

    private static List<Statement> statements(List<Operation> operations) {
        return operations.stream().map(Operation::statement).toList();
    }

    private static List<Operation> draw(int count, Supplier<Operation> source) {
        return Stream.generate(source).limit(count).toList();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not on the class path
    private void note(String format, Object... values) {
        trace.add(trace.size() + ". " + format.formatted(values));
    }

    private String report(Throwable failure) {
        List<String> lines = new ArrayList<>();
        lines.add("Seed " + seed + " failed; rerun it with -Dibid.model.seeds=" + seed);
        lines.addAll(failure.toString().lines().toList());
        lines.add("Last steps:");
        lines.addAll(last(16, trace));
        for (PeerProcess peer : peers) {
            lines.add("End of the log of " + peer + ":");
            lines.addAll(last(
                    8,
                    peer.log().stream()
                            .filter(line -> !line.contains("recommended limit"))
                            .toList()));
        }
        lines.replaceAll(line -> line.replace(Workload.LONG_PREFIX, "x…x").replaceAll("(?<=^.{600}).+", "…"));
        lines.add("Thresholds: " + (hasTinyThresholds ? App.tinyTuning(seed) : Tuning.production()));
        return String.join("\n", lines);
    }

    private static List<String> last(int count, List<String> lines) {
        return lines.subList(Math.max(0, lines.size() - count), lines.size());
    }

    @Override
    public void close() {
        peers.forEach(PeerProcess::close);
    }
}
