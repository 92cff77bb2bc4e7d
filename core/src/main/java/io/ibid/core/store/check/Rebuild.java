package io.ibid.core.store.check;

import io.ibid.core.crdt.Actor;
import io.ibid.core.env.Randomness;
import io.ibid.core.error.IbidException;
import io.ibid.core.index.Index;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.change.Parts;
import io.ibid.core.store.decision.GeneratedId;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.CommitChain;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.RetainedKeys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Builds a sound store from the entries of a damaged one. One use.
 *
 * <p>The documents are the truth. Whatever follows from them is derived anew and never copied: indexes, counts, the change index, the expiry
 * of tombstones, references to attachments. The result has a new store id and no resume tokens, like a store that was restored from a
 * backup: it may have lost events that remote peers have seen, and they offer it everything again.
 */
public final class Rebuild {
    /** The tables that are derived or rebuilt, or that a store with a new id starts without. All others are copied. */
    private static final List<Byte> NOT_COPIED = List.of(
            Keys.DOCUMENTS,
            Keys.EVICTED,
            FeedKeys.TABLE,
            Keys.PARTS,
            RetainedKeys.TABLE,
            Keys.CHAIN,
            Keys.CHANGES,
            Keys.META,
            Keys.TOKENS,
            Keys.TOMBSTONES,
            Keys.INDEX_ENTRIES);

    /** Likewise among the metadata. */
    private static final List<Byte> METADATA_NOT_COPIED = List.of(
            Keys.FORMAT,
            Keys.IDENTITY,
            Keys.INHERITED,
            Keys.HEAD,
            Keys.EVICTIONS,
            Keys.COUNT,
            Keys.COLLECTION_NAMES,
            Keys.ACTORS,
            Keys.ARCHIVED_ACTORS,
            Keys.STORES,
            Keys.APPLYING,
            Keys.PLACE,
            Keys.LOG_POSITION,
            Keys.INDEXES,
            Keys.INDEX_NUMBER);

    private final DamagedTables source;
    private final Storage target;
    private final BatchedWrites writes;

    private Rebuild(DamagedTables source, Storage target) {
        this.source = source;
        this.target = target;
        this.writes = new BatchedWrites(target);
    }

    /**
     * @param damaged a disposable copy of the damaged store
     * @param isComplete false when entries of the copy may be missing or outdated anywhere
     * @param target empty
     * @return how many documents the target has
     */
    public static long run(
            Storage damaged,
            boolean isComplete,
            Storage target,
            StoreIdentity identity,
            Randomness randomness,
            SalvageReport report) {
        String unfinished = DamagedTables.problemOf(() -> finishParts(damaged));
        if (unfinished != null) {
            report.loss("a large commit may be applied only in part: " + unfinished);
        }
        try (Snapshot snapshot = damaged.snapshot()) {
            Metadata.Identity renewed = new Metadata.Identity(
                    identity.databaseId(), identity.devicePublicKey(), GeneratedId.ofStore(randomness), 0);
            return new Rebuild(new DamagedTables(snapshot, report), target)
                    .all(renewed, isComplete && unfinished == null);
        }
    }

    /** Tells newer values of a key from older ones: the commit of a record, of an eviction or of the head; else 0. */
    public static long version(byte[] key, byte[] value) {
        boolean isRecord = begins(key, Keys.DOCUMENTS)
                || begins(key, RetainedKeys.TABLE, RetainedKeys.COPY)
                || begins(key, RetainedKeys.TABLE, RetainedKeys.USER_COPY);
        boolean hasCommit = isRecord || begins(key, Keys.EVICTED) || begins(key, Keys.META, Keys.HEAD);
        int at = isRecord ? 1 : 0; // behind the flags
        try {
            return hasCommit && at < value.length ? new ByteReader(value, at, value.length).varint() : 0;
        } catch (IbidException unreadable) { // the rebuild reports it
            return 0;
        }
    }

    private static boolean begins(byte[] key, byte... prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    private static void finishParts(Storage damaged) {
        try (Snapshot snapshot = damaged.snapshot()) {
            Metadata.Applying applying = Metadata.applying(snapshot);
            // The entry of a finished commit comes back when its removal is lost.
            if (applying == null || applying.commit() <= Metadata.head(snapshot).commit()) {
                return;
            }
        }
        Parts.recover(damaged);
    }

    private long all(Metadata.Identity identity, boolean isComplete) {
        Metadata.putFormat(writes.batch());
        writes.batch().put(Keys.meta(Keys.IDENTITY), identity.encode());
        Metadata.Head head = head(isComplete);
        writes.batch().put(Keys.meta(Keys.INHERITED), Metadata.number(head.commit()));
        chain(head);
        dictionary(Keys.COLLECTION_NAMES, name -> name.length > 0);
        dictionary(Keys.ACTORS, actor -> actor.length == Actor.LENGTH);
        dictionary(Keys.STORES, store -> store.length == StoreId.LENGTH);
        indexDefinitions();
        feedDefinitions();
        copyOtherEntries();
        writes.flush();
        long documents;
        try (Snapshot metadata = target.snapshot()) {
            DocumentRebuild rebuild = new DocumentRebuild(source, Check.imageOf(metadata), writes);
            documents = rebuild.run();
            if (!isComplete) {
                rebuild.reportMissing();
            }
        }
        writes.flush();
        dropWhatCheckRefuses();
        return documents;
    }

    /** The stored head, or the newest commit of a document where that head may be outdated or is lost. */
    private Metadata.Head head(boolean isComplete) {
        Metadata.Head[] head = {Metadata.Head.NONE};
        source.forEach(Keys.meta(Keys.HEAD), (key, value) -> head[0] = Metadata.Head.decode(new ByteReader(value)));
        long[] newest = {head[0].commit()};
        if (!isComplete || newest[0] == 0) {
            for (byte table : List.of(Keys.DOCUMENTS, Keys.EVICTED, RetainedKeys.TABLE)) {
                source.forEach(
                        new byte[] {table}, (key, value) -> newest[0] = Math.max(newest[0], version(key, value)));
            }
        }
        return new Metadata.Head(newest[0], Metadata.Head.NONE.link(), head[0].hlc());
    }

    /** A new chain up to the head: no token names the new store id yet, so its links need not be the old ones. */
    private void chain(Metadata.Head head) {
        byte[] link = head.link();
        for (long first = 0; first <= head.commit(); first += CommitChain.BLOCK) {
            writes.flush(); // the first commit of a block reads the block before
            try (Snapshot before = target.snapshot()) {
                long last = Math.min(head.commit(), first + CommitChain.BLOCK - 1);
                for (long commit = Math.max(1, first); commit <= last; commit++) {
                    byte[] next = CommitChain.next(link, commit, head.hlc(), 0);
                    CommitChain.append(writes.batch(), before, commit - 1, link, commit, next);
                    link = next;
                }
            }
        }
        writes.batch().put(Keys.meta(Keys.HEAD), new Metadata.Head(head.commit(), link, head.hlc()).encode());
    }

    /** Copies a dictionary up to its first gap. Entries that use a later number are dropped as unreadable. */
    private void dictionary(byte letter, Predicate<byte[]> isName) {
        SortedSet<byte[]> names = new TreeSet<>(Arrays::compare);
        source.forEach(Keys.meta(letter), (key, name) -> {
            if (Arrays.equals(key, Keys.meta(letter, names.size() + 1)) && isName.test(name) && names.add(name)) {
                writes.batch().put(key, name);
            } else {
                source.dropped(key, "its dictionary is damaged at or before this entry");
            }
        });
    }

    private void indexDefinitions() {
        source.forEach(Keys.meta(Keys.INDEXES), (key, value) -> {
            int number = Keys.reader(key).skip(1).fixed32();
            Corruption.check(number >= 1, key, "no index has this number");
            if (!Index.decode(number, value).isDropped()) {
                writes.batch().put(key, value);
                writes.batch().put(Keys.meta(Keys.INDEX_NUMBER), Metadata.number(number));
            }
        });
    }

    /** Without their outboxes: each feed begins with {@code requeryRequired}. */
    private void feedDefinitions() {
        source.forEach(
                FeedKeys.prefix(FeedKeys.DEFINITION),
                (key, value) -> writes.batch()
                        .put(
                                FeedKeys.definition(FeedKeys.feedOf(key)),
                                FeedDefinition.decode(value).encode()));
    }

    private void copyOtherEntries() {
        for (byte table : Keys.TABLES) {
            if (!NOT_COPIED.contains(table)) {
                source.forEach(new byte[] {table}, (key, value) -> {
                    if (!begins(key, Keys.ATTACHMENTS, Keys.REFERENCE)) {
                        writes.batch().put(key, value);
                    }
                });
            }
        }
        source.forEach(new byte[] {Keys.META}, (key, value) -> {
            if (key.length > 1 && !METADATA_NOT_COPIED.contains(key[1])) {
                writes.batch().put(key, value);
            }
        });
    }

    /** The entries that were copied unread. Dropping one can leave others without their neighbour, hence the rounds. */
    private void dropWhatCheckRefuses() {
        for (boolean hasDropped = true; hasDropped; writes.flush()) {
            hasDropped = false;
            try (Snapshot snapshot = target.snapshot()) {
                for (var fault : Check.problemsByKey(snapshot).entrySet()) {
                    if (snapshot.get(fault.getKey()) != null) {
                        writes.batch().remove(fault.getKey());
                        source.dropped(fault.getKey(), fault.getValue());
                        hasDropped = true;
                    }
                }
            }
        }
    }

    /** Forgets the contents of these attachments, so that they can be fetched again. The documents keep their tokens. */
    public static void dropContents(Storage storage, List<String> ids) {
        BatchedWrites writes = new BatchedWrites(storage);
        try (Snapshot snapshot = storage.snapshot()) {
            ids.stream()
                    .flatMap(id -> Stream.ofNullable(AttachmentId.parse(id)))
                    .forEach(id -> BlobTable.forget(snapshot, id, writes.batch()));
        }
        writes.flush();
    }
}
