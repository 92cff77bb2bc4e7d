package io.ibid.core.store;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.DamageReport;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.NodeEffects;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.check.DamagedTables;
import io.ibid.core.store.check.Finding;
import io.ibid.core.store.check.Rebuild;
import io.ibid.core.store.check.SalvageReport;
import io.ibid.core.store.decision.GeneratedId;
import io.ibid.core.store.decision.HintFields;
import io.ibid.core.store.decision.IndexWork;
import io.ibid.core.store.decision.Retention;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;

/** An in-memory store with a clock that the test moves. Its write lock is always free. */
public final class TestStore implements AutoCloseable {

    static final String CARS = "cars";

    final MemoryStorage storage;
    final TestClock clock = new TestClock();
    public final Store store;
    WriteSettings settings = WriteSettings.STANDARD;

    public TestStore(int device) {
        this(device, new MemoryStorage());
    }

    TestStore(int device, MemoryStorage storage) {
        this(device, storage, storage);
    }

    /** @param wrapper passes its calls on to the storage */
    TestStore(int device, MemoryStorage storage, Storage wrapper) {
        this.storage = storage;
        this.store = Store.open(wrapper, identity(device), clock, randomness(device));
    }

    static StoreIdentity identity(int device) {
        byte[] key = new byte[StoreIdentity.KEY_LENGTH];
        key[0] = 2;
        key[1] = (byte) device;
        return new StoreIdentity("test", key);
    }

    static Randomness randomness(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        return new Randomness() {
            @Override
            public void fill(byte[] bytes) {
                random.nextBytes(bytes);
            }

            @Override
            public long below(long bound) {
                return random.nextLong(bound);
            }
        };
    }

    /** Rebuilds the store of device 1 in place. */
    static void salvage(MemoryStorage storage, boolean isComplete, SalvageReport report) {
        DamageReport damage = new DamageReport();
        if (!isComplete) {
            damage.lose("any entry may be lost");
        }
        salvage(storage, damage, report);
    }

    static void salvage(MemoryStorage storage, DamageReport damage, SalvageReport report) {
        try (DamagedTables tables = new DamagedTables(storage, damage, report, 0)) {
            Rebuild rebuild = new Rebuild(tables);
            StoreIdentity own = identity(1);
            rebuild.metadata(
                    new Metadata.Identity(
                            own.databaseId(), own.devicePublicKey(), GeneratedId.ofStore(randomness(2)), 0),
                    rebuild.findHead());
            rebuild.documents((document, commit) -> true);
            rebuild.dropWhatCheckRefuses();
        }
    }

    static final class TestClock implements Clock {
        long nowMs = 1_700_000_000_000L;

        @Override
        public long wallMs() {
            return nowMs;
        }

        @Override
        public long monotonicMs() {
            return nowMs;
        }
    }

    public void advanceClock(long ms) {
        clock.nowMs += ms;
    }

    /** Makes every later eviction retain a copy, as on a device that has delivered nothing. */
    void retainEvictedChanges() {
        DeliveryStatus nothingDelivered = new DeliveryStatus() {
            @Override
            public boolean isExpected(String collection) {
                return true;
            }

            @Override
            public boolean isSettled(Record record, long commit) {
                return false;
            }

            @Override
            public boolean endsAt(StoreId remote, String collection) {
                return true;
            }
        };
        settings = new WriteSettings(
                ReadSettings.SHOWN, 1 << 20, 1 << 20, HintFields.NONE, new Retention(100, nothingDelivered));
    }

    // ---- writing

    /** Runs one transaction, and returns its commit id, or the head's if it wrote nothing. */
    long transact(Consumer<Transaction> statements) {
        Transaction transaction = store.head().transaction(settings);
        statements.accept(transaction);
        return write(transaction.seal());
    }

    public long write(Change change) {
        try (Commit commit = store.write(change)) {
            if (commit != null) {
                store.publish(commit);
            } else if (change instanceof Change.Indexing) {
                store.show(store.written());
            }
        }
        return store.head().commitId();
    }

    /** Upserts a JSON document into cars. */
    public long upsert(String json) {
        return transact(tx -> tx.insert(CARS, struct(json), Typing.FLEXIBLE, Target.Conflict.UPDATE, false));
    }

    long update(String id, Modification... modifications) {
        return transact(tx -> tx.update(CARS, id(id), List.of(modifications), Typing.FLEXIBLE));
    }

    long delete(String id) {
        return transact(tx -> tx.delete(CARS, id(id)));
    }

    long evict(String id) {
        return transact(tx -> tx.evict(CARS, id(id)));
    }

    /** Releases the retained copy of a document, as its delivery does. */
    long release(String id) {
        return write(new Change.Local(
                1, List.of(new Change.Release(key(id), List.of(0), true, null)), List.of(), NodeEffects.NONE));
    }

    /** Creates an index on cars, unbuilt; a key is a path, with a minus in front when descending. */
    IndexShape createIndex(String name, boolean includeMissing, String... keys) {
        List<IndexShape.Key> parsed = new ArrayList<>();
        for (String key : keys) {
            boolean descending = key.startsWith("-");
            parsed.add(new IndexShape.Key(path(descending ? key.substring(1) : key), descending));
        }
        IndexShape shape = new IndexShape(CARS, name, parsed, includeMissing);
        write(IndexWork.create(store.head(), shape, false));
        return shape;
    }

    /** Creates a full-text or array index on cars, unbuilt. */
    IndexShape createIndex(String name, IndexShape.Kind kind, String... fields) {
        IndexShape shape = IndexShape.inverted(
                CARS, name, kind, Arrays.stream(fields).map(TestStore::path).toList());
        write(IndexWork.create(store.head(), shape, false));
        return shape;
    }

    /** Creates and builds a full-text or array index on cars. */
    public IndexShape index(String name, IndexShape.Kind kind, String... fields) {
        IndexShape shape = createIndex(name, kind, fields);
        work(Integer.MAX_VALUE, Integer.MAX_VALUE);
        return shape;
    }

    void dropIndex(String name) {
        write(IndexWork.drop(store.head(), CARS, name, false));
    }

    /**
     * Runs up to this many steps of unfinished index work, each over this many documents. Returns whether there was
     * any.
     */
    boolean work(int steps, int documents) {
        for (int i = 0; i < steps; i++) {
            Change change = IndexWork.next(store.head(), documents);
            if (change.equals(Change.NOTHING)) {
                return false;
            }
            write(change);
        }
        return true;
    }

    static Modification set(String path, String json) {
        return new Modification.Set(path(path), Json.parse(json));
    }

    static Modification unset(String path) {
        return new Modification.Unset(path(path));
    }

    static Modification increment(String path, long by) {
        return new Modification.Increment(path(path), by);
    }

    // ---- reading

    /** Returns the author of the first epoch. */
    Author author() {
        return store.head().author(0);
    }

    /** Returns the actor under which this opening writes as an author. */
    Actor actor(Author author) {
        return author.actor(store.head().opening());
    }

    /** Returns the JSON of a document of cars, as an undeclared SELECT shows it; null when it is not visible. */
    @Nullable
    String read(String id) {
        return read(id, Typing.FLEXIBLE);
    }

    @Nullable
    String read(String id, Typing typing) {
        try (Published published = store.published()) {
            Row row = published.source(settings.reading()).find(CARS, id(id), typing);
            return row == null ? null : json(row);
        }
    }

    public static String json(Row row) {
        StringBuilder direct = new StringBuilder();
        row.appendJson(direct);
        if (!direct.toString().equals(Json.write(row.document()))) {
            throw new AssertionError(direct + " and " + Json.write(row.document()) + " of one row");
        }
        ByteWriter cbor = new ByteWriter();
        row.appendCbor(cbor);
        if (!Arrays.equals(cbor.toByteArray(), Cbor.encode(row.document()))) {
            throw new AssertionError("the direct CBOR differs for " + direct);
        }
        return direct.toString();
    }

    List<String> scan(String collection) {
        try (Published published = store.published();
                Rows rows = published.source(settings.reading()).scan(collection, Typing.FLEXIBLE)) {
            return all(rows);
        }
    }

    static List<String> all(Rows rows) {
        List<String> found = new ArrayList<>();
        for (Row row = rows.next(); row != null; row = rows.next()) {
            found.add(json(row));
        }
        return found;
    }

    @Nullable
    Record record(String id) {
        return store.head().record(key(id));
    }

    List<ChangeEntry> changes(long after) {
        try (Published published = store.published();
                ChangeScan scan = published.changes(null, after, null)) {
            List<ChangeEntry> found = new ArrayList<>();
            for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                found.add(entry);
            }
            return found;
        }
    }

    // ---- names

    public static DocumentKey key(String id) {
        return new DocumentKey(CARS, id(id));
    }

    static DocumentId id(String id) {
        return DocumentId.of(Value.of(id));
    }

    static Path path(String dotted) {
        return Path.of(dotted.split("\\."));
    }

    static Value.Struct struct(String json) {
        return (Value.Struct) Json.parse(json);
    }

    /** Returns the findings of the integrity check. */
    List<Finding> check() {
        try (Snapshot snapshot = storage.snapshot()) {
            return Check.run(snapshot);
        }
    }

    /** Decides a unit with all documents of the other store. */
    public Change changeFrom(TestStore other) {
        return (Change) store.head().unit(TestUnit.since(other, 0));
    }

    /** Asserts that the integrity check finds nothing, and closes the store. */
    @Override
    public void close() {
        store.close();
        List<Finding> findings = check();
        storage.close();
        if (!findings.isEmpty()) {
            throw new AssertionError(findings);
        }
    }
}
