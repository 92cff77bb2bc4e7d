package io.ibid.core.store.check;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.error.IbidException;
import io.ibid.core.index.Index;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.Parts;
import io.ibid.core.store.image.CommitChain;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FormerIdentities;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.SetTable;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a sound store, in place, from the surviving entries of a damaged one. Its steps are {@link #metadata},
 * {@link #documents} and {@link #dropWhatCheckRefuses}. After a crash they can be run again from the first.
 *
 * <p>The documents are the source of truth, and all derived data is made to agree with them: indexes, counts, the
 * change index, the expiry of tombstones, and references to attachments. The result has a new store id and no resume
 * tokens, like a store that was restored from a backup. It may have lost events that remote peers have seen, so they
 * offer it all documents again.
 */
public final class Rebuild {
    /** Knows how far this store's changes were delivered. */
    public interface Delivery {
        /** Whether no remote peer has this store's write of the document at that commit; null if that is unknown. */
        @Nullable
        Boolean isUndelivered(DocumentKey document, long ownCommit);
    }

    /** The metadata that is derived, or that a store with a new id starts without. */
    private static final List<Byte> DISCARDED_METADATA =
            List.of(Keys.ARCHIVED_ACTORS, Keys.COUNT, Keys.EVICTIONS, Keys.APPLYING, Keys.PLACE);

    private final DamagedTables tables;

    public Rebuild(DamagedTables tables) {
        this.tables = tables;
    }

    /**
     * Returns a number that orders the values of one key by age: the commit of a record, of an eviction or of the head.
     * Returns 0 for other keys.
     */
    public static long version(byte[] key, byte[] value) {
        boolean isRecord = begins(key, Keys.DOCUMENTS)
                || begins(key, HiddenKeys.TABLE, HiddenKeys.COPY)
                || begins(key, HiddenKeys.TABLE, HiddenKeys.USER_COPY);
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

    /**
     * Drops the local state that cannot be decoded, finishes a large commit, and returns the newest commit that has
     * left a trace.
     */
    public long findHead() {
        requireKnownFormat(tables.snapshot());
        tables.forEach(new byte[] {Keys.LOCAL_STATE}, (key, value) -> {
            String problem = DamagedTables.problemOf(() -> LocalStateTable.check(key, value));
            if (problem != null) {
                tables.batch().remove(key);
                tables.report().loss("dropped the entry " + Corruption.name(key) + ": " + problem);
            }
        });
        tables.endStep();
        String unfinished = DamagedTables.problemOf(this::finishParts);
        if (unfinished != null) {
            tables.lose(new Loss(Loss.DAMAGED, "a large commit may be applied only in part: " + unfinished));
        }
        tables.endStep();
        long[] newest = {storedHead().commit()};
        if (newest[0] == 0 || unfinished != null || tables.mayHaveLost(Keys.META)) {
            for (byte table : List.of(Keys.DOCUMENTS, Keys.EVICTED, HiddenKeys.TABLE)) {
                tables.forEach(
                        new byte[] {table}, (key, value) -> newest[0] = Math.max(newest[0], version(key, value)));
            }
            tables.forEach(new byte[] {Keys.CHANGES}, (key, value) -> {
                ByteReader in = Keys.reader(key);
                in.varint();
                newest[0] = Math.max(newest[0], in.fixed64());
            });
        }
        return newest[0];
    }

    /**
     * @throws IbidException {@code store/format} if the store names a format that this version cannot read. A lost
     *     format entry is accepted
     */
    public static void requireKnownFormat(Snapshot snapshot) {
        byte[] format = snapshot.get(Keys.meta(Keys.FORMAT));
        if (format != null && DamagedTables.problemOf(() -> Metadata.describeFormat(format)) == null) {
            Metadata.checkFormat(snapshot);
        }
    }

    private void finishParts() {
        Metadata.Applying applying = Metadata.applying(tables.snapshot());
        // The entry of a finished commit reappears if its removal was lost.
        if (applying != null && applying.commit() > storedHead().commit()) {
            Parts.recover(tables.storage());
        }
    }

    private Metadata.Head storedHead() {
        Metadata.Head[] head = {Metadata.Head.NONE};
        tables.forEach(Keys.meta(Keys.HEAD), (key, value) -> head[0] = Metadata.Head.decode(new ByteReader(value)));
        return head[0];
    }

    /** @param headCommit at least the result of {@link #findHead} */
    public void metadata(Metadata.Identity identity, long headCommit) {
        long hlc = storedHead().hlc();
        for (byte table : List.of(Keys.PARTS, Keys.CHAIN, Keys.TOKENS)) {
            tables.clear(table);
        }
        DISCARDED_METADATA.forEach(letter -> tables.clear(Keys.META, letter));
        tables.forEach(Keys.meta(Keys.LOG_POSITION), (key, value) -> {
            if (!begins(key, Keys.archivePosition())) {
                tables.batch().remove(key);
            }
        });
        tables.forEach(new byte[] {HiddenKeys.TABLE}, (key, value) -> {
            if (key.length < 2 || HiddenKeys.isOfDelivered(key)) {
                tables.batch().remove(key); // it holds no undelivered work
            }
        });
        tables.clear(Keys.ACKNOWLEDGEMENTS, (byte) Keys.SAVED_SEGMENT);
        tables.clear(Keys.ACKNOWLEDGEMENTS, (byte) Keys.SAVED_BLOCK);
        if (DamagedTables.problemOf(() -> Metadata.identity(tables.snapshot())) == null) {
            FormerIdentities.addPresent(tables.snapshot(), tables.batch());
        }
        tables.batch().put(Keys.meta(Keys.IDENTITY), identity.encode());
        tables.batch().put(Keys.meta(Keys.INHERITED), Metadata.number(headCommit));
        LostNames.fillGaps(tables);
        indexDefinitions();
        feedDefinitions();
        chain(headCommit, hlc);
        restoreLease(hlc);
        tables.endStep();
    }

    /** Replaces a lost lease of the clock, which would otherwise date new writes before the surviving ones. */
    private void restoreLease(long headHlc) {
        long[] lease = {0};
        tables.forEach(Keys.meta(Keys.LEASE), (key, value) -> {
            ByteReader in = new ByteReader(value);
            long stored = in.varint();
            in.expectEnd();
            lease[0] = stored;
        });
        if (Long.compareUnsigned(lease[0], headHlc) < 0) {
            tables.batch().put(Keys.meta(Keys.LEASE), Metadata.number(HybridClock.leaseAfter(headHlc)));
        }
    }

    /**
     * Writes a new commit chain up to the head. No resume token names the new store id yet, so the links may differ
     * from the old ones.
     */
    private void chain(long headCommit, long hlc) {
        byte[] link = Metadata.Head.NONE.link();
        for (long first = 0; first <= headCommit; first += CommitChain.BLOCK) {
            tables.endStep(); // the first commit of a block reads the block before
            long last = Math.min(headCommit, first + CommitChain.BLOCK - 1);
            for (long commit = Math.max(1, first); commit <= last; commit++) {
                byte[] next = CommitChain.next(link, commit, hlc, 0);
                CommitChain.append(tables.batch(), tables.snapshot(), commit - 1, link, commit, next);
                link = next;
            }
        }
        tables.batch().put(Keys.meta(Keys.HEAD), new Metadata.Head(headCommit, link, hlc).encode());
    }

    /** Keeps the readable definitions, and writes the format that they need. */
    private void indexDefinitions() {
        tables.clear(Keys.META, Keys.INDEX_NUMBER);
        int[] version = {0};
        tables.forEach(Keys.meta(Keys.INDEXES), (key, value) -> {
            int number = Keys.reader(key).skip(1).fixed32();
            Corruption.check(number >= 1, key, "no index has this number");
            Index index = Index.decode(number, value);
            version[0] = Math.max(version[0], index.requiredVersion());
            if (index.isDropped()) {
                tables.batch().remove(key);
            } else if (index.isOutdated()) {
                tables.batch().put(key, index.encode()); // its entries are not rebuilt
            }
            tables.batch().put(Keys.meta(Keys.INDEX_NUMBER), Metadata.number(number));
        });
        Metadata.putFormat(tables.batch(), version[0]);
    }

    /** Keeps the feeds' definitions and drops their outboxes, so each feed begins with {@code requeryRequired}. */
    private void feedDefinitions() {
        tables.forEach(new byte[] {FeedKeys.TABLE}, (key, value) -> {
            if (begins(key, FeedKeys.TABLE, FeedKeys.DEFINITION)) {
                Corruption.check(
                        Arrays.equals(key, FeedKeys.definition(FeedKeys.feedOf(key))), key, "it names no feed");
                FeedDefinition.decode(value);
            } else {
                tables.batch().remove(key);
            }
        });
    }

    /** Returns how many documents the store has afterwards. */
    public long documents(Delivery delivery) {
        new StaleRecords(tables, delivery).drop();
        long documents = new DocumentRebuild(tables).run();
        if (tables.mayHaveLost(Keys.LOCAL_STATE)) { // older sets may have surfaced, with a digest that fits them
            SetTable.stateRemoval().writeTo(tables.batch(), 0);
        }
        // A document that the login may not read comes back when its eviction is lost.
        LoginTable.ReadRules rules = LoginTable.readRules(Check.imageOf(tables.snapshot()));
        if (rules != null && tables.mayHaveLost(Keys.DOCUMENTS)) {
            long head = Metadata.head(tables.snapshot()).commit();
            new LoginTable.ReadRules(rules.rules(), Math.min(rules.since(), head), false, rules.hidesFormerUser())
                    .put()
                    .writeTo(tables.batch(), head);
        }
        tables.endStep();
        return documents;
    }

    /**
     * Drops the remaining entries that are undecodable or orphaned. Dropping one entry can orphan others, so this
     * repeats until nothing is dropped.
     */
    public void dropWhatCheckRefuses() {
        for (boolean[] hasDropped = {true}; hasDropped[0]; tables.endStep()) {
            hasDropped[0] = false;
            Snapshot snapshot = tables.snapshot();
            byte[][] last = {{}};
            Check.forEachProblem(snapshot, (key, problem) -> {
                if (!Arrays.equals(key, last[0])
                        && !begins(key, Keys.META, Keys.SALVAGING)
                        && snapshot.get(key) != null) {
                    last[0] = key;
                    hasDropped[0] = true;
                    tables.drop(key, problem);
                    tables.writeIfFull();
                }
            });
        }
    }
}
