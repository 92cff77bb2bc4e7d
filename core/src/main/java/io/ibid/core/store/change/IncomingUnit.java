package io.ibid.core.store.change;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainDocument;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.store.record.VersionSignature;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A unit as a session has staged it, up to its CUT: deltas that are applied all together or not at all. Read by the
 * holder of the write lock, while the session leaves it alone; it is scanned more than once and never held in memory as
 * a whole.
 */
public interface IncomingUnit {

    /** The store that sent it. */
    StoreId sender();

    /** A new scan the deltas: always the same ones, in the order of their arrival. One document may have several. */
    Deltas open();

    /** The size of the deltas as they are staged; 0 if it is unknown. */
    default long stagedBytes() {
        return 0;
    }

    /** What this store wants to have. */
    default Reception reception() {
        return Reception.ALL;
    }

    /**
     * Whether the document was evicted here after the last FORGET that the sender had seen at the CUT: its delta must
     * then build on what is really here, not on deltas staged before.
     */
    default boolean isForgottenUnseen(DocumentKey key) {
        return false;
    }

    /** Written in the batch of the unit: its resume token. Not written when the unit changes no document. */
    List<SidePut> sidePuts();

    /** One scan. */
    interface Deltas extends AutoCloseable {

        /** The next delta, or null after the last one. */
        @Nullable
        Staged next();

        /** One that this scan has given already; positions count from 0. */
        Staged again(int position);

        @Override
        void close();
    }

    /** One delta for one document. Confined to the thread of its scan. */
    final class Staged {
        private final DocumentKey key;
        private final @Nullable PlainDocument plain;

        private @Nullable VersionSignature signature;

        /** Of a plain document, null until it is needed. */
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
        public Staged signed(@Nullable VersionSignature byServer) {
            signature = byServer;
            return this;
        }

        /** A server's signature on the sender's version; not verified. */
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

        /** The delta in the form that needs no merge where the document is new; null if it was not staged so. */
        public @Nullable PlainDocument plain() {
            return plain;
        }

        /** Costs a decoding of a plain document, which {@link #vv} and {@link #floor} do not. */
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
