package io.ibid.core.store;

import static io.ibid.core.threshold.StoreThreshold.FEED_BACKFILL_DOCUMENTS;
import static io.ibid.core.threshold.StoreThreshold.FEED_BATCH_BYTES;
import static io.ibid.core.threshold.StoreThreshold.FEED_BATCH_EVENTS;
import static io.ibid.core.threshold.StoreThreshold.FEED_SWEEP_EVENTS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.decision.FeedWork;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.read.RecordScan;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random transactions, units of a second store, crashes and redeliveries, with feeds that begin at any time. A consumer
 * replays each feed, and must pass through exactly the values that the store's documents had.
 */
class FeedModelTest {

    @Test
    @Tag("slow")
    void replaying_a_feed_gives_every_value_that_the_store_had() {
        run(60);
    }

    @Test
    @Tag("long")
    void likewise_with_many_seeds() {
        run(1_000);
    }

    private static void run(int seeds) {
        ThresholdCoverage coverage = new ThresholdCoverage();
        TreeSet<String> seen = new TreeSet<>();
        for (int seed = 1; seed <= seeds; seed++) {
            try (Tuning.Scope scope = Tuning.tiny(seed).recordingTo(coverage).install()) {
                new Run(seed, seen).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(seen).contains("upsert", "update", "remove", "requeryRequired", "duplicate", "crash", "parts");
        assertThat(coverage.gaps(FEED_BATCH_EVENTS, FEED_BATCH_BYTES, FEED_BACKFILL_DOCUMENTS, FEED_SWEEP_EVENTS))
                .isEmpty();
    }

    /** A feed's source, and the same selection written without DQL. */
    private record Kind(
            @Nullable String collection,
            @Nullable String condition,
            boolean hideHusks,
            BiPredicate<String, Value.Struct> selects) {}

    private static final List<Kind> KINDS = List.of(
            new Kind(null, null, false, (collection, document) -> true),
            new Kind("cars", null, true, (collection, document) -> collection.equals("cars")),
            new Kind("dogs", null, false, (collection, document) -> collection.equals("dogs")),
            new Kind(
                    "cars",
                    "f1 IS NOT MISSING",
                    false,
                    (collection, document) ->
                            collection.equals("cars") && !(document.get("f1") instanceof Value.Missing)));

    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** A storage that crashes before a chosen write. */
    private static final class CrashingStorage implements Storage {
        final MemoryStorage memory;
        int writesLeft = Integer.MAX_VALUE;

        CrashingStorage(MemoryStorage memory) {
            this.memory = memory;
        }

        @Override
        public void write(Batch batch) {
            if (writesLeft-- <= 0) {
                throw new Crash();
            }
            memory.write(batch);
        }

        @Override
        public Snapshot snapshot() {
            return memory.snapshot();
        }

        @Override
        public void sync() {
            memory.sync();
        }

        @Override
        public long syncs() {
            return memory.syncs();
        }

        @Override
        public void close() {}
    }

    /** The state that a consumer builds, and the expected state. */
    private static final class Consumer {
        final Kind kind;
        final long createdAt;
        final boolean isBounded;

        /** The selected documents after each commit since the feed's creation. */
        final TreeMap<Long, Map<String, Value>> truth = new TreeMap<>();

        Map<String, Value> copy = new TreeMap<>();
        final Map<String, Long> lastTxn = new TreeMap<>();
        long requeriedAt = -1;
        long changes;
        Outbox.Position position = Outbox.Position.START;

        Consumer(Kind kind, long createdAt, boolean isBounded) {
            this.kind = kind;
            this.createdAt = createdAt;
            this.isBounded = isBounded;
        }
    }

    private static final class Run {
        private final Workload workload;
        private final RandomGenerator random;
        private final TreeSet<String> seen;
        private final TestStore remote = new TestStore(2);
        private final TreeMap<Integer, Consumer> consumers = new TreeMap<>();
        private CrashingStorage storage = new CrashingStorage(new MemoryStorage());
        private Store store;
        private int lastNumber;

        Run(long seed, TreeSet<String> seen) {
            this.workload = new Workload(seed);
            this.random = workload.random;
            this.seen = seen;
            workload.evicts = false;
            store = open();
        }

        private Store open() {
            Store opened =
                    Store.open(storage, TestStore.identity(1), remote.clock, TestStore.randomness(random.nextLong()));
            opened.limitBatches(random.nextBoolean() ? 500 : 1 << 20);
            return opened;
        }

        void run() {
            for (int step = 0; step < 120; step++) {
                remote.clock.nowMs += 10;
                storage.writesLeft = random.nextInt(12) == 0 ? random.nextInt(8) : Integer.MAX_VALUE;
                try {
                    step();
                } catch (Crash crash) {
                    restart();
                }
                consumers
                        .values()
                        .forEach(consumer -> consumer.truth.put(image().head().commit(), select(consumer)));
            }
            storage.writesLeft = Integer.MAX_VALUE;
            requireSound();
            consumers.forEach(this::drain);
            while (image().feeds().hasGarbage()) {
                write(FeedWork.sweep(store.head()));
            }
            requireSound();
            store.close();
            remote.close();
        }

        private void step() {
            int feed = 1 + random.nextInt(lastNumber + 1);
            Consumer consumer = consumers.get(feed);
            switch (random.nextInt(14)) {
                case 0, 1, 2, 3 -> {
                    Transaction transaction = store.head().transaction(WriteSettings.STANDARD);
                    workload.transaction(transaction);
                    write(transaction.seal());
                }
                case 4, 5 -> remote.transact(workload::transaction);
                case 6 -> write((Change) store.head().unit(TestUnit.since(remote, 0)));
                case 7 -> {
                    if (consumers.size() < 4) {
                        create();
                    } else if (random.nextInt(3) == 0) {
                        write(FeedWork.delete(store.head(), feed));
                        consumers.remove(feed);
                    }
                }
                case 8, 9 -> write(FeedWork.backfill(store.head(), feed));
                default -> {
                    if (consumer != null) {
                        deliver(feed, consumer);
                        if (random.nextBoolean()) {
                            write(FeedWork.acknowledge(store.head(), feed, consumer.position));
                        }
                    }
                }
            }
        }

        private void create() {
            Kind kind = KINDS.get(random.nextInt(KINDS.size()));
            boolean backfills = random.nextBoolean();
            Consumer consumer = new Consumer(kind, image().head().commit(), random.nextInt(3) == 0);
            FeedDefinition definition = new FeedDefinition(
                    "f" + ++lastNumber,
                    new FeedDefinition.Source(kind.collection, kind.condition, kind.hideHusks),
                    consumer.isBounded ? 200 + random.nextInt(3_000) : 1 << 30,
                    0,
                    Value.Struct.EMPTY);
            if (!backfills) {
                consumer.copy = select(consumer);
            }
            write(FeedWork.create(store.head(), lastNumber, definition, backfills));
            consumers.put(lastNumber, consumer);
        }

        private void write(Change change) {
            try (Commit commit = store.write(change)) {
                if (commit != null && commit.isLarge()) {
                    seen.add("parts");
                }
            }
        }

        private void restart() {
            seen.add("crash");
            store.close();
            storage = new CrashingStorage(storage.memory.fork());
            store = open();
            consumers.values().forEach(consumer -> consumer.position = Outbox.Position.START);
            requireSound();
        }

        private void requireSound() {
            try (Snapshot snapshot = storage.snapshot()) {
                assertThat(Check.run(snapshot)).isEmpty();
            }
            FeedSet feeds = image().feeds();
            assertThat(feeds.definitions().keySet()).isEqualTo(consumers.keySet());
            feeds.definitions().forEach((feed, definition) -> {
                if (feeds.outbox(feed).pendingEvents() > 1) {
                    assertThat(feeds.outbox(feed).pendingBytes()).isLessThanOrEqualTo(definition.retentionBytes());
                }
            });
        }

        private Image image() {
            return store.written().image();
        }

        private Map<String, Value> select(Consumer consumer) {
            Map<String, Value> selected = new TreeMap<>();
            for (String collection : List.of("cars", "dogs")) {
                try (RecordScan scan = store.written().records(collection)) {
                    for (Record record = scan.next(); record != null; record = scan.next()) {
                        Value.Struct document = record.row().document();
                        if (record.isVisible(consumer.kind.hideHusks)
                                && consumer.kind.selects.test(collection, document)) {
                            selected.put(name(Value.of(collection), document), Json.parse(Json.write(document)));
                        }
                    }
                }
            }
            return selected;
        }

        private static String name(Value collection, Value.Struct document) {
            return "{\"collection\":" + Json.write(collection) + ",\"_id\":" + Json.write(document.get("_id")) + "}";
        }

        private void deliver(int feed, Consumer consumer) {
            FeedSet.Events read = image().feeds().read(image().snapshot(), feed, consumer.position);
            consumer.position = read.start();
            for (FeedEvent event : read.events()) {
                consume(consumer, event);
                consumer.position = consumer.position.after(event);
            }
        }

        private void consume(Consumer consumer, FeedEvent stored) {
            Value.Struct event = (Value.Struct) Json.parse(stored.json());
            long txn = ((Value.Int) event.get("txnId")).value();
            if (event.get("type").equals(Value.of("requeryRequired"))) {
                assertThat(consumer.isBounded).isTrue();
                seen.add("requeryRequired");
                consumer.copy = new TreeMap<>(consumer.truth.get(txn));
                consumer.lastTxn.clear();
                consumer.requeriedAt = txn;
                return;
            }
            assertThat(txn).isGreaterThan(consumer.requeriedAt);
            Value.Struct change = (Value.Struct) event.get("change");
            String method = ((Value.Text) change.get("method")).value();
            Value oldValue = change.get(method.equals("remove") ? "value" : "oldValue");
            Value newValue = method.equals("remove") ? Value.NULL : change.get("newValue");
            String name = name(event.get("collection"), (Value.Struct) (method.equals("remove") ? oldValue : newValue));
            assertThat(new String(stored.key(), UTF_8)).isEqualTo(name);
            if (txn <= consumer.lastTxn.getOrDefault(name, 0L)) {
                seen.add("duplicate");
                return;
            }
            seen.add(method);
            assertThat(method.equals("upsert")).isEqualTo(oldValue.equals(Value.NULL));
            assertThat(oldValue).isEqualTo(consumer.copy.getOrDefault(name, Value.NULL));
            assertThat(newValue)
                    .isEqualTo(consumer.truth
                            .get(Math.max(txn, consumer.createdAt))
                            .getOrDefault(name, Value.NULL));
            consumer.lastTxn.put(name, txn);
            consumer.changes += txn > consumer.createdAt ? 1 : 0;
            consumer.copy.compute(name, (any, old) -> newValue.equals(Value.NULL) ? null : newValue);
        }

        private void drain(int feed, Consumer consumer) {
            while (image().feeds().outbox(feed).pendingEvents() > 0
                    || image().feeds().outbox(feed).backfill() != null) {
                write(FeedWork.backfill(store.head(), feed));
                deliver(feed, consumer);
                write(FeedWork.acknowledge(store.head(), feed, consumer.position));
            }
            assertThat(consumer.copy).isEqualTo(select(consumer));
            if (consumer.requeriedAt < 0) {
                assertThat(consumer.changes).isEqualTo(changesIn(new ArrayList<>(consumer.truth.values())));
            }
        }

        private static long changesIn(List<Map<String, Value>> states) {
            long changes = 0;
            for (int i = 1; i < states.size(); i++) {
                Map<String, Value> before = states.get(i - 1);
                Map<String, Value> after = states.get(i);
                TreeSet<String> names = new TreeSet<>(before.keySet());
                names.addAll(after.keySet());
                changes += names.stream()
                        .filter(name ->
                                !before.getOrDefault(name, Value.NULL).equals(after.getOrDefault(name, Value.NULL)))
                        .count();
            }
            return changes;
        }
    }
}
