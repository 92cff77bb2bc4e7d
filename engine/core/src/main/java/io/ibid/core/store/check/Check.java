package io.ibid.core.store.check;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.IndexTable;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.Recent;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Names;
import io.ibid.core.threshold.DiskThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Scans every table of a store, and reports entries that cannot be decoded and tables that disagree with each other. It
 * reads each entry about twice, and keeps only its findings in memory.
 *
 * <p>The check cannot know what a value should be. Altered bytes that still decode are left to the storage's own
 * checksums.
 */
public final class Check {

    private final Snapshot snapshot;
    private final List<Finding> findings = new ArrayList<>();

    /** If set, receives the problems in place of {@link #findings}, and without a bound. */
    private @Nullable BiConsumer<byte[], String> repair;

    Check(Snapshot snapshot) {
        this.snapshot = snapshot;
    }

    /**
     * Checks a store.
     *
     * @return the problems, at most {@link DiskThreshold#CHECK_FINDINGS}; empty if the store is sound
     * @throws IbidException {@code store/format} if the store is not of this version, or any failure of the storage
     *     itself
     */
    public static List<Finding> run(Snapshot snapshot) {
        Check check = new Check(snapshot);
        if (Metadata.checkFormat(snapshot) && !PartCheck.isInProgress(check, snapshot)) {
            check.all();
        }
        return check.findings;
    }

    /**
     * Reads the small tables that opening a database reads. Returns why one of their entries cannot be decoded, or null
     * if all can.
     *
     * @throws IbidException {@code store/format} if the store is not of this version, or any failure of the storage
     *     itself
     */
    public static @Nullable String problemOfOpening(Storage storage) {
        try (Snapshot snapshot = storage.snapshot()) {
            if (!Metadata.checkFormat(snapshot) || Metadata.applying(snapshot) != null) {
                return null;
            }
            return DamagedTables.problemOf(() -> {
                Image image = imageOf(snapshot);
                image.tokens();
                image.acknowledgements();
                LoginTable.users(image);
                new HiddenCopies(image).sizes();
            });
        }
    }

    /** Passes each problem and its key to a salvage. The store's metadata must be readable. */
    static void forEachProblem(Snapshot snapshot, BiConsumer<byte[], String> repair) {
        Check check = new Check(snapshot);
        check.repair = repair;
        check.all();
    }

    /** Returns the findings so far, and clears them. */
    List<Finding> takeFindings() {
        List<Finding> taken = List.copyOf(findings);
        findings.clear();
        return taken;
    }

    static Image imageOf(Snapshot snapshot) {
        Names names = Names.load(snapshot);
        return new Image(
                snapshot,
                names,
                Metadata.head(snapshot),
                Metadata.identity(snapshot),
                0,
                names.collections.size(),
                // A wrong count of evictions must not hide the entries from the check.
                Math.max(1, Metadata.evictions(snapshot)),
                Recent.NONE,
                IndexTable.load(snapshot),
                FeedSet.NONE); // a damaged feed must not hide the other tables from the check
    }

    private void all() {
        Image image;
        try {
            image = imageOf(snapshot);
        } catch (IbidException e) {
            // No other entry can be decoded without the metadata.
            add("metadata", "M", String.valueOf(e.getMessage()));
            return;
        }
        unknownTables();
        BlobCheck blobs = new BlobCheck(this, image);
        table(Keys.ATTACHMENTS, "attachments", blobs::entry);
        DocumentCheck documents = new DocumentCheck(this, image, blobs);
        table(Keys.DOCUMENTS, "documents", documents::document);
        documents.entries().run();
        IndexCheck index = new IndexCheck(this, image);
        table(Keys.CHANGES, "changes", index::change);
        table(Keys.EVICTED, "evicted", index::evicted);
        table(Keys.TOMBSTONES, "tombstones", index::tombstone);
        table(Keys.PURGED, "purge records", index::purged);
        HiddenCopyCheck retained = new HiddenCopyCheck(this, image);
        table(HiddenKeys.TABLE, HiddenCopyCheck.TABLE, retained::entry);
        retained.finish();

        ChainCheck chain = new ChainCheck(this, image);
        table(Keys.CHAIN, "chain", chain::entry);
        chain.finish();
        RemotePeerCheck remotePeers = new RemotePeerCheck(this, image);
        table(Keys.TOKENS, "tokens", remotePeers::token);
        table(Keys.ACKNOWLEDGEMENTS, "acknowledgements", remotePeers::acknowledgement);
        table(Keys.LOCAL_STATE, "local state", LocalStateTable::check);
        FeedCheck.run(this, snapshot);
        MetadataCheck metadata = new MetadataCheck(this, image);
        table(Keys.META, "metadata", metadata::entry);
        metadata.finish(documents.counts(), index.evictions());
    }

    private void unknownTables() {
        byte[] from = new byte[0];
        for (byte table : Keys.TABLES) {
            unknown(from, new byte[] {table});
            from = new byte[] {(byte) (table + 1)};
        }
        unknown(from, null);
    }

    private void unknown(byte[] from, byte @Nullable [] to) {
        try (Cursor cursor = snapshot.scan(from, to, false)) {
            for (boolean isWanted = true; isWanted && cursor.next(); isWanted = repair != null) {
                add("unknown", cursor.key(), "the key belongs to no table");
            }
        }
    }

    void table(byte letter, String name, BiConsumer<byte[], byte[]> entry) {
        byte[] prefix = {letter};
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next() && !isFull()) {
                byte[] key = cursor.key();
                try {
                    entry.accept(key, cursor.value());
                } catch (IbidException | IllegalArgumentException e) {
                    if (e instanceof IbidException failure && DamagedTables.isOfStorage(failure)) {
                        throw failure;
                    }
                    add(name, key, String.valueOf(e.getMessage()));
                }
            }
        }
    }

    /** Records the problem unless the condition holds. */
    void expect(boolean holds, String table, byte[] key, String problem) {
        if (!holds) {
            add(table, key, problem);
        }
    }

    void add(String table, byte[] key, String problem) {
        if (repair != null) {
            repair.accept(key, problem);
        } else {
            add(table, Corruption.name(key), problem);
        }
    }

    private boolean isFull() {
        return DiskThreshold.CHECK_FINDINGS.isReachedBy(findings.size());
    }

    private void add(String table, String key, String problem) {
        if (!isFull()) {
            findings.add(new Finding(table, key, problem));
        }
    }
}
