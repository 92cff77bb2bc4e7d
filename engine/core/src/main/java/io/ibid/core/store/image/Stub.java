package io.ibid.core.store.image;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.HybridClock;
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
 * epochs; and if it keeps evicting and rewriting the document, it continues from the hidden copy. See
 * docs/internals/decisions/removal.md.
 *
 * @param ownHlc the time of the author's last event that the store has evicted or purged; 0 if the document has all its
 *     events
 * @param lineage null if the store writes the document as the author of its epoch
 */
public record Stub(long ownHlc, @Nullable Lineage lineage) {
    public static final Stub NONE = new Stub(0, null);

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
        return last.needsSuccessor(document, ownHlc) ? last.successor() : last;
    }

    /**
     * Returns the stub after a local write.
     *
     * @param before the document's version vector before the write
     * @param writer the actor of the write
     */
    public Stub afterWrite(VersionVector before, Actor writer, Author epochAuthor) {
        Author last = lastAuthor(epochAuthor);
        boolean isContinued = last.owns(writer);
        Author author = isContinued ? last : last.successor();
        int actors = before.size();
        int known = lineage == null ? 0 : lineage.actors();
        if (ownHlc != 0) {
            return new Stub(0, new Lineage(author, Math.max(known, actors) + (isContinued ? 0 : 1), true));
        }
        boolean isCrowded = actors > known && StoreThreshold.CROWDED_DOCUMENT_ACTORS.isReachedBy(actors);
        return isCrowded ? new Stub(0, new Lineage(author, actors, lineage != null && lineage.isRewritten())) : this;
    }

    /**
     * Returns the stub once the document is stored with these events. A remote peer may have brought back the evicted
     * events.
     */
    public Stub afterMerge(Supplier<VersionVector> document, Author epochAuthor) {
        return ownHlc != 0 && lastAuthor(epochAuthor).hasEvent(document.get(), ownHlc) ? new Stub(0, lineage) : this;
    }

    // ---- evicting or purging the document

    /** Returns the stub after a document with these events was evicted or purged. */
    public Stub afterRemoval(VersionVector document, Author epochAuthor, int opening) {
        // While discarded events are missing, the store has written nothing since, and the stub stands for all of its
        // events.
        long removed = ownHlc == 0 ? lastAuthor(epochAuthor).lastEvent(document, opening) : 0;
        return removed == 0 ? this : new Stub(removed, lineage);
    }

    /** Whether the store has evicted the document after rewriting it, and so is likely to write it again. */
    public boolean expectsRewrite() {
        return lineage != null && lineage.isRewritten() && ownHlc != 0;
    }

    /**
     * Whether the next write continues from this evicted version, because the document has too many actors to get
     * another one each time.
     */
    public boolean continuesFrom(VersionVector version) {
        return expectsRewrite()
                && lineage != null
                && lineage.author().hasEvent(version, ownHlc)
                && StoreThreshold.CROWDED_DOCUMENT_ACTORS.isReachedBy(Math.max(lineage.actors(), version.size()));
    }

    /**
     * Returns the stub for the next epoch. That epoch's author has written nothing yet, so a stub stays only if it
     * spares a crowded document an actor. For an evicted document, it does so only as long as a copy can last.
     */
    public Stub inNextEpoch(long nowHlc) {
        long ageMs = HybridClock.milliseconds(nowHlc) - HybridClock.milliseconds(ownHlc);
        boolean isKept = lineage != null
                && (ownHlc == 0 || (expectsRewrite() && ageMs <= StoreThreshold.DELIVERED_EVICTION_MS.value()))
                && StoreThreshold.CROWDED_DOCUMENT_ACTORS.isReachedBy(lineage.actors());
        return isKept ? this : NONE;
    }

    // ---- bytes

    /** Writes the stub as the last field of a value. */
    public ByteWriter write(ByteWriter out) {
        out.varint(ownHlc);
        if (lineage != null) {
            out.bytes(lineage.author().name().bytes()).varint(lineage.actors()).u8(lineage.isRewritten() ? 1 : 0);
        }
        return out;
    }

    /** Reads to the end of the value. */
    public static Stub read(ByteReader in) {
        long ownHlc = in.varint();
        Lineage lineage = in.remaining() == 0
                ? null
                : new Lineage(
                        new Author(Actor.of(in.bytes(Actor.LENGTH))), in.varint(Integer.MAX_VALUE), in.varint(1) == 1);
        if (in.remaining() > 0) {
            in.blob(); // the copy that release 0.6.0 has kept here
        }
        in.expectEnd();
        return new Stub(ownHlc, lineage);
    }
}
