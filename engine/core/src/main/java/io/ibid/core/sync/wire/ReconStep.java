package io.ibid.core.sync.wire;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.Range;
import java.util.List;

/**
 * The steps of RECON, by which two peers find the documents of a query that the sender has and the receiver lacks or
 * has in another version. The peers take turns, and the receiver starts. Immutable.
 */
public sealed interface ReconStep {
    /** The most ranges and items in one message. */
    int RANGES_MAX = 20_000;

    /** Returns whether the sender of the direction sends this step, rather than its receiver. */
    default boolean isFromSender() {
        return this instanceof Equal || this instanceof Ranges || this instanceof Declined || this instanceof Abridged;
    }

    /** Receiver: the fingerprint of its documents. {@link Fingerprint#EMPTY} asks for everything. */
    record Open(Fingerprint fingerprint) implements ReconStep {}

    /** Sender: the fingerprints are equal. Ends the exchange. */
    record Equal() implements ReconStep {}

    /** Sender: its documents, by range. An empty list means that all ranges are settled. */
    record Ranges(List<Range> ranges) implements ReconStep {
        public Ranges {
            ranges = List.copyOf(ranges);
        }
    }

    /**
     * Sender, before its first ranges: these leave out expired tombstones. So WANT must also name the documents that
     * only the receiver has, since they may be deleted.
     */
    record Abridged() implements ReconStep {}

    /** Receiver: its documents in the ranges that are not settled. */
    record Replies(List<Range> ranges) implements ReconStep {
        public Replies {
            ranges = List.copyOf(ranges);
        }
    }

    /** Receiver: asks for these documents. The last WANT ends the exchange. */
    record Want(List<Wanted> documents, boolean isLast) implements ReconStep {
        public Want {
            documents = List.copyOf(documents);
        }
    }

    /**
     * @param hash the keyed hash of the document's key
     * @param vector the receiver's version; empty if it has none
     */
    record Wanted(long hash, VersionVector vector) {}

    /** Receiver: gives up because too much differs, and asks for all that the query selects. Ends the exchange. */
    record Plain() implements ReconStep {}

    /** Sender: does not reconcile, and will send all that the query selects. Ends the exchange. */
    record Declined() implements ReconStep {}
}
