package io.ibid.core.store.image;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.image.ReferenceTrust.Reference;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The blobs that this store must still deliver, as of one snapshot. An entry is written with the commit that adds a
 * token, and counts as a reference even after the document is evicted. It is removed when a remote peer confirms the
 * blob, when a change that drops the token is delivered or needs no delivery, or when the application discards the
 * document.
 *
 * <p>Each entry is stored under three keys with the same value: by blob, by document, and by collection and commit. The
 * keys have the collection's name, so that a transaction can remove an entry of a collection that has no number yet.
 */
public final class UndeliveredBlobTable {
    private final Image image;

    /**
     * The newest event that has written a token. A version that has seen it and lacks the token has dropped it. The
     * document's newest event would not show that, because it may be concurrent with the token.
     */
    public record Version(Dot newest) {
        /** If only a copy of the document has the token, the record's newest event stands in for the token's. */
        public static Version of(Record record, AttachmentId id) {
            return new Version(
                    References.newestWrites(record).getOrDefault(id, record.vv().greatest()));
        }

        public static Version read(ByteReader in) {
            return new Version(new Dot(in.fixed64(), Actor.of(in.bytes(Actor.LENGTH))));
        }

        public ByteWriter write(ByteWriter out) {
            return out.fixed64(newest.hlc()).bytes(newest.actor().bytes());
        }

        /** Whether a server has evicted this version at a time when it had the blob. */
        public boolean wasEvictedWith(@Nullable EvictedVersion evicted, AttachmentId id) {
            return evicted != null
                    && evicted.version().covers(newest)
                    && evicted.blobs().contains(id);
        }

        /** Whether the record has seen this version, and has no token of the blob. */
        public boolean isDroppedBy(@Nullable Record record, AttachmentId id) {
            return record != null
                    && record.vv().covers(newest)
                    && !References.of(record).contains(id);
        }
    }

    /**
     * One document's token for an undelivered blob.
     *
     * @param commit the local commit that added the token, which is not synced until the blob is; 0 if no commit waits
     *     for it
     * @param version a version of the document that has the token
     * @param author the user who was logged in at that commit; empty for none
     */
    public record Entry(AttachmentId id, DocumentKey document, long commit, Version version, String author) {
        /** An entry for which no commit waits. */
        public Entry(AttachmentId id, DocumentKey document, Version version) {
            this(id, document, 0, version, "");
        }

        public Reference reference() {
            return new Reference(id, document);
        }

        /**
         * Returns the row of {@code system:losses} for a blob that is gone. If no commit waits for the blob, a server
         * may still have it.
         */
        public Loss loss(String detail) {
            return new Loss(
                    Loss.DAMAGED,
                    detail,
                    document,
                    id,
                    commit > 0 ? Boolean.TRUE : null,
                    author.isEmpty() ? null : author);
        }

        private List<byte[]> keys() {
            return List.of(contentKey(id, document), documentKey(), commitKey());
        }

        private byte[] documentKey() {
            return documentPrefix(document).bytes(id.bytes()).toByteArray();
        }

        private byte[] commitKey() {
            return commitPrefix(document.collection(), commit)
                    .bytes(id.bytes())
                    .bytes(document.id().orderedKey())
                    .toByteArray();
        }

        private ByteWriter write(ByteWriter out) {
            out.bytes(id.bytes())
                    .text(document.collection())
                    .blob(document.id().bytes())
                    .varint(commit);
            return version.write(out).text(author);
        }

        /** Reads a stored value. The reader must be positioned after the commit. */
        public static Entry read(ByteReader in) {
            Entry entry = new Entry(
                    AttachmentId.of(in.bytes(AttachmentId.LENGTH)),
                    new DocumentKey(in.text(), DocumentId.ofBytes(in.blob())),
                    in.varint(),
                    Version.read(in),
                    in.text());
            in.expectEnd();
            return entry;
        }

        public List<SidePut> puts() {
            byte[] value = write(new ByteWriter()).toByteArray();
            return keys().stream().map(key -> new SidePut(key, value)).toList();
        }

        public List<SidePut> removals() {
            return keys().stream().map(key -> new SidePut(key, null)).toList();
        }
    }

    public UndeliveredBlobTable(Image image) {
        this.image = image;
    }

    // ---- reading

    public @Nullable Entry get(AttachmentId id, DocumentKey document) {
        byte[] key = contentKey(id, document);
        byte[] value = image.snapshot().get(key);
        return value == null ? null : decode(key, value);
    }

    /** Returns a blob's first entry that passes the filter, or null. */
    public @Nullable Entry first(AttachmentId id, Predicate<Entry> accepts) {
        byte[] prefix = Keys.attachment(Keys.UNDELIVERED_BY_CONTENT, id);
        return first(prefix, Keys.after(prefix), accepts);
    }

    /** Returns a collection's oldest entry that passes the filter and has at least this commit, or null. */
    public @Nullable Entry oldest(String collection, long fromCommit, Predicate<Entry> accepts) {
        return first(commitPrefix(collection, fromCommit).toByteArray(), endOf(collection), accepts);
    }

    /**
     * Returns the next entries, by collection and then by commit.
     *
     * @param last the entry after which to start; null starts at the first
     */
    public List<Entry> after(@Nullable Entry last, int max) {
        byte[] table = Keys.attachments(Keys.UNDELIVERED_BY_COMMIT);
        return list(last == null ? table : Keys.after(last.commitKey()), Keys.after(table), max);
    }

    /** Returns the collections with entries. Reads one row for each. */
    public List<String> collections() {
        byte[] table = Keys.attachments(Keys.UNDELIVERED_BY_COMMIT);
        List<String> collections = new ArrayList<>();
        Entry next = first(table, Keys.after(table), any -> true);
        while (next != null) {
            collections.add(next.document.collection());
            next = first(endOf(next.document.collection()), Keys.after(table), any -> true);
        }
        return collections;
    }

    /** Returns the entries of one document. */
    public List<Entry> of(DocumentKey document) {
        byte[] prefix = documentPrefix(document).toByteArray();
        return list(prefix, Keys.after(prefix), Integer.MAX_VALUE);
    }

    private List<Entry> list(byte[] from, byte[] to, int max) {
        List<Entry> entries = new ArrayList<>();
        first(from, to, entry -> entries.add(entry) && entries.size() >= max);
        return entries;
    }

    private @Nullable Entry first(byte[] from, byte[] to, Predicate<Entry> accepts) {
        try (Cursor cursor = image.snapshot().scan(from, to, false)) {
            while (cursor.next()) {
                Entry entry = decode(cursor.key(), cursor.value());
                if (accepts.test(entry)) {
                    return entry;
                }
            }
        }
        return null;
    }

    private static Entry decode(byte[] key, byte[] value) {
        return Corruption.read(key, () -> {
            ByteReader in = new ByteReader(value);
            in.varint();
            return Entry.read(in);
        });
    }

    // ---- writing

    /**
     * Updates the entries of a document that gets a new version. A token that a local commit adds gets an entry if its
     * blob is here. So does a token that the commit writes again, since the server may have erased the blob after a
     * concurrent deletion. A token that a local commit drops keeps its entry, because that change may never be
     * delivered.
     *
     * @param localCommit 0 for a version from a remote peer
     * @param old the blobs that the document has referred to until now
     * @param before the version that the commit has changed, or null
     * @param mayHaveTokens false if the new version certainly has none
     */
    public void write(
            Batch batch,
            long localCommit,
            Set<AttachmentId> old,
            @Nullable Record before,
            Record after,
            boolean mayHaveTokens) {
        for (AttachmentId id : old) {
            Entry entry = localCommit == 0 ? get(id, after.key()) : null;
            if (entry != null && entry.version.isDroppedBy(after, id)) {
                entry.keys().forEach(batch::remove);
            }
        }
        if (localCommit > 0
                && mayHaveTokens
                && DocumentKey.isUserCollection(after.key().collection())) {
            Set<AttachmentId> rewritten = before == null || old.isEmpty()
                    ? Collections.emptySortedSet()
                    : References.writtenAfter(before.vv(), after);
            References.newestWrites(after).forEach((id, event) -> {
                if ((!old.contains(id) || rewritten.contains(id)) && BlobTable.isWhole(image.snapshot(), id)) {
                    add(batch, new Entry(id, after.key(), localCommit, new Version(event), author()));
                }
            });
        }
    }

    private String author() {
        LoginTable.User user = LoginTable.present(image);
        return user != null && user.loggedOutAt() == LoginTable.LOGGED_IN ? user.id() : "";
    }

    /**
     * Adds an entry. If an evicted version has left one, its commit is kept, because that commit still waits for the
     * blob.
     */
    private void add(Batch batch, Entry added) {
        Entry earlier = get(added.id, added.document);
        Entry entry = added;
        if (earlier != null && earlier.commit > 0) {
            entry = new Entry(added.id, added.document, earlier.commit, added.version, earlier.author);
        } else if (earlier != null) {
            batch.remove(earlier.commitKey());
        }
        byte[] value = entry.write(new ByteWriter().varint(added.commit)).toByteArray();
        entry.keys().forEach(key -> batch.put(key, value));
    }

    /** Returns the tokens whose entries these side puts remove. */
    public static List<Reference> removedBy(List<SidePut> puts) {
        List<Reference> removed = new ArrayList<>();
        for (SidePut put : puts) {
            byte[] key = put.key();
            if (put.value() == null && key[0] == Keys.ATTACHMENTS && key[1] == Keys.UNDELIVERED_BY_CONTENT) {
                removed.add(ReferenceTrust.referenceOf(key));
            }
        }
        return removed;
    }

    // ---- audits

    /**
     * Whether entries were made for all blobs that were here when this occasion first arose. An occasion is, for
     * example, a server's store id.
     */
    public boolean wasAudited(byte[] occasion) {
        return image.snapshot().get(audit(occasion).key()) != null;
    }

    public static SidePut audit(byte[] occasion) {
        return new SidePut(start(Keys.UNDELIVERED_AUDIT).bytes(occasion).toByteArray(), new byte[0]);
    }

    public static SidePut auditRemoval(byte[] occasion) {
        return new SidePut(audit(occasion).key(), null);
    }

    // ---- keys

    private static ByteWriter start(byte kind) {
        return new ByteWriter().bytes(Keys.attachments(kind));
    }

    private static byte[] contentKey(AttachmentId id, DocumentKey document) {
        return start(Keys.UNDELIVERED_BY_CONTENT)
                .bytes(id.bytes())
                .text(document.collection())
                .bytes(document.id().orderedKey())
                .toByteArray();
    }

    private static ByteWriter documentPrefix(DocumentKey document) {
        return start(Keys.UNDELIVERED_BY_DOCUMENT)
                .text(document.collection())
                .blob(document.id().bytes());
    }

    private static ByteWriter commitPrefix(String collection, long commit) {
        return start(Keys.UNDELIVERED_BY_COMMIT).text(collection).fixed64(commit);
    }

    private static byte[] endOf(String collection) {
        return Keys.after(start(Keys.UNDELIVERED_BY_COMMIT).text(collection).toByteArray());
    }
}
