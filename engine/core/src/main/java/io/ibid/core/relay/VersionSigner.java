package io.ibid.core.relay;

import io.ibid.core.auth.WritePermit;
import io.ibid.core.crdt.Delta;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.IdOrderScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Signs this peer's versions on demand, once for all sessions. A version is signed in one batch with those that the
 * sender will send next, because the proofs of a batch compress well together. Like read-ahead, the batches grow while
 * their versions are asked for. Loop only.
 */
public final class VersionSigner {
    /** The order in which a sender asks for signatures. Each order has its own batches. */
    public enum Order {
        BY_COMMIT,
        BY_ID
    }

    private record CacheKey(DocumentKey document, Order order) {}

    private record Signed(
            long commit,
            MerkleBatch batch,
            int leaf,
            @Nullable Delta removals) {}

    private final String databaseId;
    private final Function<Published, byte[]> name;
    private final SyncThreshold cacheSize;
    private final int generation;
    private final UnaryOperator<byte[]> signer;

    /** The least recently used version comes first. */
    private final LinkedHashMap<CacheKey, Signed> cache = new LinkedHashMap<>();

    private long requestsSinceBatch;

    /** @param signer signs with the key of the database's certificate authority */
    public VersionSigner(String databaseId, PeerKey authority, UnaryOperator<byte[]> signer) {
        this(databaseId, authority, 0, signer);
    }

    /** @param generation the number of authorities that the database has had before this one */
    public VersionSigner(String databaseId, PeerKey authority, int generation, UnaryOperator<byte[]> signer) {
        this(
                databaseId,
                snapshot -> VersionSignature.nameOf(authority),
                SyncThreshold.CACHED_SIGNED_VERSIONS,
                generation,
                signer);
    }

    private VersionSigner(
            String databaseId,
            Function<Published, byte[]> name,
            SyncThreshold cacheSize,
            int generation,
            UnaryOperator<byte[]> signer) {
        this.databaseId = databaseId;
        this.name = name;
        this.cacheSize = cacheSize;
        this.generation = generation;
        this.signer = signer;
    }

    /** Returns a signer for the user and the device of the permit. */
    public static VersionSigner ofDevice(String databaseId, WritePermit permit, Signatures deviceKey) {
        long signerId = KnownPermits.signerIdOf(permit);
        return new VersionSigner(
                databaseId,
                snapshot -> VersionSignature.nameOf(signerId, snapshot.storeId()),
                SyncThreshold.DEVICE_CACHED_SIGNED_VERSIONS,
                0,
                deviceKey::sign);
    }

    /** Signs a message that is no version. It must begin with a text that names its purpose. Any thread. */
    public byte[] signMessage(byte[] message) {
        return signer.apply(message);
    }

    int generation() {
        return generation;
    }

    /** @param record must come from the snapshot */
    public VersionSignature sign(Published snapshot, Record record, Order order) {
        if (record.commit() > snapshot.commitId()) {
            throw new AssertionError(record.key() + " of commit " + record.commit()
                    + " is not from the snapshot of commit " + snapshot.commitId());
        }
        requestsSinceBatch++;
        CacheKey key = new CacheKey(record.key(), order);
        Signed signed = cache.get(key);
        if (signed == null || signed.commit != record.commit()) {
            long size = SyncThreshold.SIGNED_BATCH_VERSIONS.cap(2 * requestsSinceBatch);
            List<Record> batch =
                    order == Order.BY_ID ? batchById(snapshot, record, size) : batchByCommit(snapshot, record, size);
            List<Signed> all = signBatch(snapshot, batch);
            for (int i = 1; i < batch.size(); i++) {
                remember(new CacheKey(batch.get(i).key(), order), all.get(i));
            }
            signed = all.getFirst();
            requestsSinceBatch = 0;
        }
        remember(key, signed);
        return new VersionSignature(signed.batch.proof(signed.leaf), signed.removals);
    }

    /** Signs a hidden copy, which no batch has. */
    VersionSignature signCopy(Published snapshot, Record copy) {
        return signCopies(snapshot, List.of(copy)).getFirst();
    }

    /** Signs hidden copies in one batch. */
    List<VersionSignature> signCopies(Published snapshot, List<Record> copies) {
        return signBatch(snapshot, copies).stream()
                .map(signed -> new VersionSignature(signed.batch.proof(signed.leaf), signed.removals))
                .toList();
    }

    /** Returns the record, and the unsigned ones among the next changes of its collection. */
    private List<Record> batchByCommit(Published snapshot, Record first, long size) {
        List<Record> batch = new ArrayList<>(List.of(first));
        try (ChangeScan scan =
                snapshot.changes(new TreeSet<>(List.of(first.key().collection())), first.commit(), first.key())) {
            for (int i = 1; i < size; i++) {
                ChangeEntry next = scan.next();
                if (next == null) {
                    break;
                }
                Record record =
                        isSigned(next.key(), next.commit(), Order.BY_COMMIT) ? null : snapshot.record(next.key());
                if (record != null) {
                    batch.add(record);
                }
            }
        }
        return batch;
    }

    /** Returns the record, and the unsigned ones among the next documents of its collection. */
    private List<Record> batchById(Published snapshot, Record first, long size) {
        List<Record> batch = new ArrayList<>(List.of(first));
        try (IdOrderScan scan = new IdOrderScan(
                snapshot.image(), new TreeSet<>(List.of(first.key().collection())), first.key())) {
            for (int i = 1; i < size && scan.next(); i++) {
                Record record = scan.record();
                if (!isSigned(record.key(), record.commit(), Order.BY_ID)) {
                    batch.add(record);
                }
            }
        }
        return batch;
    }

    private boolean isSigned(DocumentKey document, long commit, Order order) {
        Signed signed = cache.get(new CacheKey(document, order));
        return signed != null && signed.commit == commit;
    }

    private List<Signed> signBatch(Published snapshot, List<Record> records) {
        List<byte[]> leaves = new ArrayList<>();
        List<@Nullable Delta> removals = new ArrayList<>();
        for (Record record : records) {
            Delta form = VersionSignature.signedForm(record.document());
            leaves.add(MerkleBatch.leaf(record.key(), form));
            removals.add(VersionSignature.removalsOf(form));
        }
        MerkleBatch batch = new MerkleBatch(databaseId, name.apply(snapshot), leaves, signer);
        List<Signed> signed = new ArrayList<>(records.size());
        for (int i = 0; i < records.size(); i++) {
            signed.add(new Signed(records.get(i).commit(), batch, i, removals.get(i)));
        }
        return signed;
    }

    private void remember(CacheKey key, Signed signed) {
        cache.putLast(key, signed);
        if (cacheSize.isExceededBy(cache.size())) {
            cache.pollFirstEntry();
        }
    }
}
