package io.ibid.core.store.image;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state that a store needs in order to choose the {@link Author} of one document. Most documents need no stub: the
 * store writes them as the author of its epoch. Immutable.
 *
 * <p>Every actor stays in the document's version vector for ever, so the stub keeps their number down. After an
 * eviction only this document gets a new author. Once the document has many actors, the store keeps its author across
 * epochs; and if it keeps evicting and rewriting the document, it keeps a copy to continue from. See
 * docs/internals/decisions/removal.md.
 *
 * @param ownHlc the time of the author's last event that the store has evicted or purged; 0 if the document has all its
 *     events
 * @param lineage null if the store writes the document as the author of its epoch
 * @param copy the evicted document with all events of the author, as an encoded {@link Delta}; null if none is kept
 */
@SuppressWarnings("ArrayRecordComponent")
public record Stub(long ownHlc, @Nullable Lineage lineage, byte @Nullable [] copy) {

    public static final Stub NONE = new Stub(0, null, null);

    /**
     * The author that the store uses for this document alone.
     *
     * @param actors how many actors the document has at least, counting those that the store has evicted
     * @param isRewritten whether the store has written the document again after evicting it
     */
    public record Lineage(Author author, int actors, boolean isRewritten) {}

    public boolean isEmpty() {
        return ownHlc == 0 && lineage == null;
    }

    // ---- writing the document

    /** Returns the author of the store's last write of the document. */
    public Author lastAuthor(Author epochAuthor) {
        return lineage == null ? epochAuthor : lineage.author();
    }

    /** Returns the author that may write the document, given the events that it has now. */
    public Author author(VersionVector document, Author epochAuthor) {
        Author last = lastAuthor(epochAuthor);
        return copy == null && last.needsSuccessor(document, ownHlc) ? last.successor() : last;
    }

    /**
     * Returns the kept copy, which must be merged into the document before {@link #author} writes it; null if there is
     * none.
     */
    public @Nullable Delta keptDocument() {
        return copy == null ? null : DeltaCodec.decode(copy);
    }

    /**
     * Returns the stub after a local write.
     *
     * @param before the document's version vector before the write
     */
    public Stub afterWrite(VersionVector before, Author epochAuthor) {
        Author author = author(before, epochAuthor);
        int actors = before.size();
        int known = lineage == null ? 0 : lineage.actors();
        if (ownHlc != 0) {
            return new Stub(0, new Lineage(author, Math.max(known, actors) + (copy == null ? 1 : 0), true), null);
        }
        boolean isCrowded = actors > known && StoreThreshold.CROWDED_DOCUMENT_ACTORS.isReachedBy(actors);
        return isCrowded
                ? new Stub(0, new Lineage(author, actors, lineage != null && lineage.isRewritten()), null)
                : this;
    }

    /**
     * Returns the stub once the document is stored with these events. A remote peer may have brought back the evicted
     * events.
     */
    public Stub afterMerge(Supplier<VersionVector> document, Author epochAuthor) {
        return ownHlc != 0 && lastAuthor(epochAuthor).hasEvent(document.get(), ownHlc)
                ? new Stub(0, lineage, null)
                : this;
    }

    // ---- evicting or purging the document

    /** Returns the stub after a document with these events was evicted or purged. */
    public Stub afterRemoval(VersionVector document, Author epochAuthor, int opening) {
        // While discarded events are missing, the store has written nothing since, and the stub stands for all of its
        // events.
        long removed = ownHlc == 0 ? lastAuthor(epochAuthor).lastEvent(document, opening) : 0;
        return removed == 0 ? this : new Stub(removed, lineage, null);
    }

    /**
     * Whether the store is likely to rewrite the evicted document, which has too many actors to get another one each
     * time.
     */
    public boolean wantsCopy(VersionVector document) {
        return lineage != null
                && lineage.isRewritten()
                && ownHlc != 0
                && lineage.author().hasEvent(document, ownHlc)
                && StoreThreshold.CROWDED_DOCUMENT_ACTORS.isReachedBy(Math.max(lineage.actors(), document.size()));
    }

    public Stub withCopy(@Nullable Delta document) {
        return new Stub(ownHlc, lineage, document == null ? null : DeltaCodec.encode(document));
    }

    /**
     * Returns the stub for the next epoch. That epoch's author has written nothing yet, so a stub stays only if it
     * spares a crowded document an actor.
     */
    public Stub inNextEpoch() {
        boolean isKept = copy != null
                || (lineage != null
                        && ownHlc == 0
                        && StoreThreshold.CROWDED_DOCUMENT_ACTORS.isReachedBy(lineage.actors()));
        return isKept ? this : NONE;
    }

    // ---- bytes

    /** Writes the stub as the last field of a value. */
    public ByteWriter write(ByteWriter out) {
        out.varint(ownHlc);
        if (lineage != null) {
            out.bytes(lineage.author().name().bytes()).varint(lineage.actors()).u8(lineage.isRewritten() ? 1 : 0);
        }
        return copy == null ? out : out.blob(copy);
    }

    /** Reads to the end of the value. */
    public static Stub read(ByteReader in) {
        long ownHlc = in.varint();
        Lineage lineage = in.remaining() == 0
                ? null
                : new Lineage(
                        new Author(Actor.of(in.bytes(Actor.LENGTH))), in.varint(Integer.MAX_VALUE), in.varint(1) == 1);
        byte[] copy = in.remaining() == 0 ? null : in.blob();
        in.expectEnd();
        return new Stub(ownHlc, lineage, copy);
    }
}
