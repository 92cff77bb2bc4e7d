package io.ibid.core.store.change;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.SenderReceipt;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainDocument;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.store.record.VersionSignature;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A unit that a session has staged up to its CUT: deltas that are applied all together or not at all. The holder of the
 * write lock reads it, and the session does not change it meanwhile. It is scanned more than once, and never held in
 * memory as a whole.
 */
public interface IncomingUnit {

    /** Returns the store that sent the unit. */
    StoreId sender();

    /** Returns what the sender had received from this store at a time of its clock, or null if that is unknown. */
    default @Nullable SenderReceipt receiptAt(long hlc) {
        return null;
    }

    /** Returns who has contributed the deltas, or null if that is unknown. */
    default @Nullable UnitAuthors authors() {
        return null;
    }

    /**
     * Opens a new scan. Every scan yields the same deltas in the order of their arrival. One document may have several.
     */
    Deltas open();

    /** Returns the staged size of the deltas, or 0 if it is unknown. */
    default long stagedBytes() {
        return 0;
    }

    /** Returns the tables that hold further documents of the unit, which {@link #open} omits; null for none. */
    default @Nullable PrebuiltTables prebuilt() {
        return null;
    }

    /** Returns the rules by which this store accepts documents from the sender. */
    default Reception reception() {
        return Reception.ALL;
    }

    /**
     * Whether the document was evicted here after the last FORGET that the sender had seen at the CUT. Its delta must
     * then build on the stored state, and not on deltas that were staged earlier.
     */
    default boolean isEvictedUnseen(DocumentKey key) {
        return false;
    }

    /** Decides whether to skip a delta that {@linkplain Deltas#mayBeCopy may be a copy} of an evicted version. */
    default boolean trySkip(DocumentKey key, EvictedVersion evicted) {
        return false;
    }

    /** As {@link #trySkip}, for a digest. */
    default boolean trySkipDigest(DocumentKey key, EvictedVersion evicted) {
        return false;
    }

    /**
     * Returns the unit's resume token, which is written in the same batch. It is not written if the unit changes no
     * document.
     */
    List<SidePut> sidePuts();

    /** One scan of the unit's deltas. */
    interface Deltas extends AutoCloseable {

        /** Returns a scan of deltas that are in memory. */
        static Deltas of(List<Staged> all) {
            return new Deltas() {
                private int position;

                @Override
                public @Nullable Staged next() {
                    return position < all.size() ? all.get(position++) : null;
                }

                @Override
                public Staged again(int earlier) {
                    return all.get(earlier);
                }

                @Override
                public void close() {}
            };
        }

        /** Returns the next delta, or null after the last one. */
        @Nullable
        Staged next();

        /** Whether the delta that {@link #next} has just returned may be a hidden copy that is delivered again. */
        default boolean mayBeCopy() {
            return false;
        }

        /** Returns a delta that this scan has already yielded. Positions count from 0. */
        Staged again(int position);

        @Override
        void close();
    }

    /** One delta for one document. Confined to the thread of its scan. */
    final class Staged {
        private final DocumentKey key;
        private final @Nullable PlainDocument plain;

        private @Nullable VersionSignature signature;

        /** For a plain document, this is null until it is needed. */
        private @Nullable Delta delta;

        public Staged(DocumentKey key, Delta delta) {
            this.key = key;
            this.plain = null;
            this.delta = delta;
        }

        public Staged(DocumentKey key, PlainDocument plain) {
            this.key = key;
            this.plain = plain;
        }

        /** Adds the signature that came with the delta, and returns this. */
        public Staged signed(@Nullable VersionSignature byWriter) {
            signature = byWriter;
            return this;
        }

        /** Returns a writer's signature on the delta's version, which has not been verified; null for none. */
        public @Nullable VersionSignature signature() {
            return signature;
        }

        /** Whether the delta has all cells of the sender's version. */
        public boolean isWhole() {
            return floor().isEmpty();
        }

        public DocumentKey key() {
            return key;
        }

        /**
         * Returns the delta in the form that needs no merge if the document is new, or null if it was not staged in
         * that form.
         */
        public @Nullable PlainDocument plain() {
            return plain;
        }

        /** Returns the delta. Unlike {@link #vv} and {@link #floor}, this decodes a plain document. */
        public Delta delta() {
            if (delta == null) {
                delta = Objects.requireNonNull(plain).toDelta();
            }
            return delta;
        }

        public VersionVector vv() {
            return plain == null ? delta().vv() : plain.vv();
        }

        public VersionVector floor() {
            return plain == null ? delta().floor() : VersionVector.EMPTY;
        }
    }
}
