package io.ibid.core.sync.setaside;

import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.SetAsideCodec;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The documents that do not sync in one direction between this store and one remote peer. Immutable.
 *
 * <p>Each document has a <em>mark</em>, and the smaller of two marks wins. At the sender it is the last commit that the
 * remote peer has in spite of the document. At the receiver it is the wall time from which asking again can help.
 *
 * <p>The list is bounded. Of the documents that do not fit, only the smallest mark is kept.
 */
public final class SetAsideList {
    /** A mark that holds back no commit at the sender, and is never due at the receiver. */
    public static final long NO_MARK = Long.MAX_VALUE;

    public static final SetAsideList EMPTY = new SetAsideList(new TreeMap<>(), NO_MARK);

    /** Why a document is set aside, and its mark. */
    public record Entry(SetAsideReason reason, long mark) {}

    private final SortedMap<DocumentKey, Entry> documents;
    private final long unlistedMark;
    private final long leastMark;
    private final long bytes;

    private SetAsideList(SortedMap<DocumentKey, Entry> documents, long unlistedMark) {
        this.documents = Collections.unmodifiableSortedMap(documents);
        this.unlistedMark = unlistedMark;
        this.leastMark = documents.values().stream().mapToLong(Entry::mark).reduce(unlistedMark, Math::min);
        this.bytes =
                documents.keySet().stream().mapToLong(Refusals::listedBytes).sum();
    }

    public SortedMap<DocumentKey, Entry> documents() {
        return documents;
    }

    public boolean contains(DocumentKey key) {
        return documents.containsKey(key);
    }

    /**
     * Returns, at the sender, whether the document is listed although neither it nor a retained copy is left to send.
     */
    public boolean isGone(DocumentKey key, Published now) {
        return contains(key) && now.recordOrRetained(key) == null;
    }

    /** Returns, at the sender, this list without the documents that are {@linkplain #isGone gone}. */
    public SetAsideList withoutGone(Published now) {
        return without(
                documents.keySet().stream().filter(key -> isGone(key, now)).toList());
    }

    /** Returns, at the sender, the last commit up to which the remote peer is sure to have this document's changes. */
    public long mark(DocumentKey key) {
        Entry entry = documents.get(key);
        return entry == null ? unlistedMark : Math.min(entry.mark(), unlistedMark);
    }

    public boolean isEmpty() {
        return documents.isEmpty() && !hasUnlisted();
    }

    /** Returns whether there may be further documents that do not sync. */
    public boolean hasUnlisted() {
        return unlistedMark != NO_MARK;
    }

    /** Returns the smallest mark of the documents that are not listed. */
    public long unlistedMark() {
        return unlistedMark;
    }

    /** Returns the smallest mark of all documents, listed or not. */
    public long leastMark() {
        return leastMark;
    }

    /**
     * Returns, at the sender, a sentence that names the first document and why it cannot be sent; empty if none is
     * listed.
     */
    public String describeFirst() {
        Map.Entry<DocumentKey, Entry> first = documents.firstEntry();
        return first == null
                ? ""
                : "document " + first.getKey().id() + " in " + first.getKey().collection() + " cannot be sent: "
                        + first.getValue().reason().explanation();
    }

    public boolean isHalfEmpty() {
        return 2 * bytes <= SyncThreshold.SET_ASIDE_BYTES.value();
    }

    /** This list with more documents, as far as they fit. */
    public SetAsideList with(Map<DocumentKey, Entry> more) {
        if (more.isEmpty()) {
            return this;
        }
        SortedMap<DocumentKey, Entry> all = new TreeMap<>(documents);
        long allBytes = bytes;
        long unlisted = unlistedMark;
        for (Map.Entry<DocumentKey, Entry> added : more.entrySet()) {
            Entry entry = added.getValue();
            Entry before = all.get(added.getKey());
            long entryBytes = Refusals.listedBytes(added.getKey());
            if (before != null) {
                all.put(added.getKey(), new Entry(entry.reason(), Math.min(before.mark(), entry.mark())));
            } else if (SyncThreshold.SET_ASIDE_BYTES.isExceededBy(allBytes + entryBytes)) {
                unlisted = Math.min(unlisted, Math.min(entry.mark(), NO_MARK - 1));
            } else {
                all.put(added.getKey(), entry);
                allBytes += entryBytes;
            }
        }
        return all.equals(documents) && unlisted == unlistedMark ? this : new SetAsideList(all, unlisted);
    }

    public SetAsideList without(Collection<DocumentKey> keys) {
        if (keys.stream().noneMatch(this::contains)) {
            return this;
        }
        SortedMap<DocumentKey, Entry> rest = new TreeMap<>(documents);
        keys.forEach(key -> rest.remove(key));
        return new SetAsideList(rest, unlistedMark);
    }

    /** Returns this list with a note that further documents with this mark may not sync. */
    public SetAsideList withUnlisted(long mark) {
        return mark < unlistedMark ? new SetAsideList(new TreeMap<>(documents), mark) : this;
    }

    /** Returns this list without the note that there may be further documents. */
    public SetAsideList withoutUnlisted() {
        return hasUnlisted() ? new SetAsideList(new TreeMap<>(documents), NO_MARK) : this;
    }

    void write(ByteWriter out) {
        out.varint(NO_MARK - unlistedMark).varint(documents.size());
        documents.forEach((key, entry) ->
                SetAsideCodec.writeKey(out, key).u8(entry.reason().code()).varint(entry.mark()));
    }

    static SetAsideList read(ByteReader in) {
        long unlistedMark = NO_MARK - in.varint();
        SortedMap<DocumentKey, Entry> documents = new TreeMap<>();
        for (int left = in.count(1); left > 0; left--) {
            documents.put(SetAsideCodec.readKey(in), new Entry(SetAsideReason.of(in.u8()), in.varint()));
        }
        return documents.isEmpty() && unlistedMark == NO_MARK ? EMPTY : new SetAsideList(documents, unlistedMark);
    }
}
