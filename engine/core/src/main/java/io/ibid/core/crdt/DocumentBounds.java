package io.ibid.core.crdt;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.StoreThreshold;
import java.util.function.Supplier;

/**
 * The bounds on the actors and dots of a document. Neither a write nor a merge may exceed them, but a deletion always
 * succeeds. Stateless.
 */
public final class DocumentBounds {

    private DocumentBounds() {}

    /** Whether a document with these numbers of actors and dots can take one more of each. */
    public static boolean hasCapacity(int actors, int dots) {
        return !StoreThreshold.DOCUMENT_ACTORS.isReachedBy(actors) && !StoreThreshold.DOCUMENT_DOTS.isReachedBy(dots);
    }

    /**
     * Whether the delta fits a document with at most these numbers of actors and dots, even if all the delta's are new.
     */
    public static boolean surelyFits(int actors, int dots, Delta delta) {
        return actors + delta.vv().size() <= StoreThreshold.DOCUMENT_ACTORS.value()
                && dots + delta.slots().cells() <= StoreThreshold.DOCUMENT_DOTS.value();
    }

    /**
     * Whether the delta may be merged. A document that is already beyond a bound accepts every delta that adds nothing
     * to that count.
     */
    public static boolean fits(Document document, Delta delta) {
        if (surelyFits(document.vv.size(), document.arrivals.size(), delta) || delta.isTombstone()) {
            return true;
        }
        Document joined = document.copy();
        joined.merge(delta, Arrivals.PENDING);
        return !growsBeyond(StoreThreshold.DOCUMENT_ACTORS, document.vv.size(), joined.vv.size())
                && !growsBeyond(StoreThreshold.DOCUMENT_DOTS, document.arrivals.size(), joined.arrivals.size());
    }

    private static boolean growsBeyond(StoreThreshold bound, int before, int after) {
        return after > before && bound.isExceededBy(after);
    }

    /** Throws if the actor's event would leave the document with too many actors. */
    static void requireCapacityForActor(Document document, Actor actor, Supplier<String> name) {
        int actors = document.vv.size() + (document.vv.indexOf(actor) < 0 ? 1 : 0);
        if (StoreThreshold.DOCUMENT_ACTORS.isExceededBy(actors)) {
            throw new IbidException(
                    ErrorCode.STORE_CRDT,
                    "cannot write " + name.get() + ": it would have " + actors + " writers; the limit is "
                            + StoreThreshold.DOCUMENT_ACTORS.value()
                            + ". Delete the document and store its data under another _id");
        }
    }

    /** Throws if the document has no space for the cells of another event. */
    static void requireCapacityForDot(Document document, Supplier<String> name) {
        if (StoreThreshold.DOCUMENT_DOTS.isReachedBy(document.arrivals.size())) {
            throw new IbidException(
                    ErrorCode.STORE_CRDT,
                    "cannot write " + name.get() + ": its fields stem from " + document.arrivals.size()
                            + " separate writes; the limit is " + StoreThreshold.DOCUMENT_DOTS.value()
                            + ". Unset some fields or delete the document");
        }
    }
}
