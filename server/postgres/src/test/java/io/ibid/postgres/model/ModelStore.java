package io.ibid.postgres.model;

import io.ibid.core.crdt.Known;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Randomness;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.progress.ReceivedCommits;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.postgres.MemoryArchive;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The database of the server or of a device, with a seeded key, clock and randomness, and so with seeded actors. Stores
 * merge each other's changes directly, because the threads of a sync session would choose the units.
 */
final class ModelStore implements AutoCloseable {
    /** Exceeds the lease from which a store's clock resumes, so the order of the steps stays that of the times. */
    private static final long RESTART_MS = StoreThreshold.CLOCK_LEASE_MS.value() + 1_000;

    private final ModelWorld world;

    private final DatabaseOptions options;

    /** By the ids of the sender and the receiver, the last commit that was sent. A restored store has a new id. */
    private final Map<List<StoreId>, Long> sent = new HashMap<>();

    /** What the sessions of this opening have shown of each remote peer. */
    private final Map<ModelStore, ReceivedCommits> received = new HashMap<>();

    /** Takes the place of the folder's store, so that a backup costs nothing. */
    private MemoryStorage storage = new MemoryStorage();

    private MemoryArchive archive = new MemoryArchive();
    private OpenDatabase database;

    ModelStore(ModelWorld world, DatabaseOptions standard) throws IOException, GeneralSecurityException {
        this.world = world;
        this.options = StoreKind.SORTED_FILES.chosenIn(standard).recordedBy((unused, folder, spool, cipher) -> {
            unused.close();
            storage = storage.fork();
            return archive.wrap(storage, folder, spool, cipher);
        });
        writeKey();
        open();
    }

    private void writeKey() throws IOException, GeneralSecurityException {
        SecureRandom seeded = SecureRandom.getInstance("SHA1PRNG");
        seeded.setSeed(world.random().nextLong());
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), seeded);
        KeyPair pair = generator.generateKeyPair();
        try (DatabaseDirectory.Lock lock = DatabaseDirectory.lock(options)) {
            Path auth = Files.createDirectories(options.directory().resolve(BackupSource.AUTH_FOLDER));
            Files.write(auth.resolve("device_key"), pair.getPrivate().getEncoded());
            Files.write(auth.resolve("device_key.pub"), pair.getPublic().getEncoded());
        }
    }

    private void open() {
        received.clear();
        world.clock().advance(RESTART_MS);
        Random numbers = new Random(world.random().nextLong());
        database = OpenDatabase.open(options, world.clock(), new Randomness() {
            @Override
            public void fill(byte[] bytes) {
                numbers.nextBytes(bytes);
            }

            @Override
            public long below(long bound) {
                return numbers.nextLong(bound);
            }
        });
    }

    OpenDatabase database() {
        return database;
    }

    MemoryArchive archive() {
        return archive;
    }

    void restart() {
        database.close();
        open();
    }

    MemoryStorage backUp() {
        return storage.fork();
    }

    /** Marks the store as {@code ibid restore} does. */
    void restore(MemoryStorage backup) {
        database.close();
        storage = backup.fork();
        Batch mark = new Batch();
        StoreCheckpoint.markRestored(mark);
        storage.write(mark);
        archive = new MemoryArchive();
        open();
    }

    /** Returns the ids of the documents that the statement has changed. */
    List<Value> execute(String statement) {
        world.clock().advance(1);
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return List.copyOf(execution.mutatedIds());
        }
    }

    List<Value.Struct> query(String statement) {
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return execution.rest().stream().map(row -> row.value()).toList();
        }
    }

    List<Value.Struct> documents(String collection) {
        return query("SELECT * FROM " + collection + " ORDER BY _id");
    }

    /** Merges the documents that have changed since the last call into the receiver, and returns whether there were any. */
    boolean sendTo(ModelStore receiver) {
        try (Published state = database.published()) {
            List<StoreId> link = linkTo(receiver);
            List<IncomingUnit.Staged> changed = changedAfter(state, sent.getOrDefault(link, 0L));
            sent.put(link, state.commitId());
            if (changed.isEmpty()) {
                return false;
            }
            ModelUnit unit = new ModelUnit(
                    PeerKey.parse(database.peerKey()),
                    state.storeId(),
                    receiver.receivedBy(this),
                    changed,
                    receiver.options.server());
            world.clock().advance(1);
            receiver.database.write("A unit", head -> head.unit(unit));
            return true;
        }
    }

    /** Makes the next {@link #sendTo} offer all documents, as for a receiver that has evicted some. */
    void offerAllTo(ModelStore receiver) {
        sent.remove(linkTo(receiver));
    }

    /** Notes what a remote peer has at the start of a session. */
    void greet(ModelStore remote) {
        received.put(remote, receivedBy(remote).startingAt(world.clock().wallMs()));
    }

    private ReceivedCommits receivedBy(ModelStore remote) {
        return received.getOrDefault(remote, ReceivedCommits.NONE).upTo(sent.getOrDefault(linkTo(remote), 0L));
    }

    boolean hasGreeted(ModelStore remote) {
        return received.containsKey(remote);
    }

    private List<StoreId> linkTo(ModelStore receiver) {
        return List.of(database.read(Published::storeId), receiver.database.read(Published::storeId));
    }

    /** Returns the version vectors of all documents, which show the actors and the times. */
    List<String> versions() {
        return database.read(state -> changedAfter(state, 0)).stream()
                .map(document -> document.key() + " " + document.vv())
                .toList();
    }

    private static List<IncomingUnit.Staged> changedAfter(Published state, long commit) {
        List<IncomingUnit.Staged> changed = new ArrayList<>();
        try (ChangeScan scan = state.changes(null, commit, null)) {
            for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                Record record = state.record(entry.key());
                if (record != null && !entry.evicted()) {
                    changed.add(new IncomingUnit.Staged(
                            entry.key(), record.document().extract(Known.NOTHING)));
                }
            }
        }
        return changed;
    }

    @Override
    public void close() {
        database.close();
    }
}
