package io.ibid.core.store.read;

import java.util.ArrayList;
import java.util.concurrent.ConcurrentHashMap;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import java.util.Objects;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.WorkLimits;
/**
 * Keeps the {@link Census} of one collection under one shape current, at the expense of the statements that use it. A
 * statement that does without it earns credit for the documents that it must read instead, and the next one spends that
 * credit. So a small query never waits for a scan of the collection.
 *
 * <p>Any thread may call it. A race loses some credit or repeats a step, and never changes a result.
 */
final class CensusTaker {
    

    /** A census that has overflowed begins again once statements have read the collection this often without it. */
    private static final int READS_BEFORE_RESTART = 8;

    private final String collection;
    private final Typing typing;
    private final boolean hideHusks;

    

    /** The documents that steps may read, beyond the one step that each statement takes. */
    private int credit;

    CensusTaker(String collection, Typing typing, boolean hideHusks) {
        this.collection = collection;
        this.typing = typing;
        this.hideHusks = hideHusks;
    }

    String collection() { return collection; }

boolean serves(Typing other, boolean hidesHusks) {
        return hideHusks == hidesHusks && typing.strict() == other.strict() && Objects.equals(typing.shape(), other.shape());
    }

    /** Records that a statement has read documents, which a complete census without an overflow would have spared. */
    void earn(long documents) {
        credit = (int) Math.min(Integer.MAX_VALUE, credit + documents);
    }

    /**
     * Returns the complete census of a snapshot, or null if there is none yet.
     *
     * @param insists whether the caller would otherwise read the whole collection, and so pays for all steps
     */
    @Nullable
    Census at(Published snapshot, boolean insists, WorkLimits limits) {
        Census census = newestFor(snapshot);
        for (boolean isFree = true; !census.isCompleteAt(snapshot); isFree = false) {
            if (!isFree && !insists && credit == 0) {
                return null;
            }
            limits.check();
            try {
                census = census.step(snapshot);
            } catch (IbidException failure) {
                if (failure.code() != ErrorCode.STORE_CORRUPT) {
                    throw failure;
                }
                return null; // only a statement that reads the damaged document itself must fail
            }
            credit = Math.max(0, credit - census.examined());
            snapshot.censuses().keep(this, census);
        }
        return census;
    }

private Census newestFor(Published snapshot) {
Census known = snapshot.censuses().newest(this, snapshot.commitId());
if (known != null) {
long documents = known.mayBeImproved() ? snapshot.count(collection).visible(false) : Integer.MAX_VALUE;
if (credit <= READS_BEFORE_RESTART * documents) { return known; }
credit = (int) documents; }
return new Census(snapshot, collection, typing, hideHusks); }
}
