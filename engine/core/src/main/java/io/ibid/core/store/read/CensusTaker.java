package io.ibid.core.store.read;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.WorkLimits;
import io.ibid.core.threshold.QueryThreshold;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Census} of one collection under one shape current. A statement that must do without it takes steps
 * in proportion to the work that it would have been spared, so a small query never waits for a scan of the collection.
 *
 * <p>Any thread may call it. A race loses a count or repeats a step, and never changes a result.
 */
final class CensusTaker {
    /** The cost of testing a document that is read anyway. It is the unit of the other costs. */
    static final int TESTED_DOCUMENT = 1;

    /** The cost of reading a document for which an index entry would have sufficed. */
    static final int FETCHED_DOCUMENT = 8;

    /** The cost of one document of a step. */
    static final int SCANNED_DOCUMENT = 4;

    /** A census that has overflowed begins again once that has cost as much as this many new ones. */
    private static final int SCANS_BEFORE_RESTART = 8;

    private final String collection;
    private final Typing typing;
    private final boolean hideHusks;
    private long costSinceStep;
    private long costSinceStart;

    CensusTaker(String collection, Typing typing, boolean hideHusks) {
        this.collection = collection;
        this.typing = typing;
        this.hideHusks = hideHusks;
    }

    String collection() {
        return collection;
    }

    boolean serves(Typing other, boolean hidesHusks) {
        return hideHusks == hidesHusks
                && typing.strict() == other.strict()
                && Objects.equals(typing.shape(), other.shape());
    }

    /** Records work that a complete census without an overflow would have spared, and takes a step if one is due. */
    void spent(long cost, Published snapshot) {
        costSinceStart += cost;
        costSinceStep += cost;
        if (costSinceStep >= SCANNED_DOCUMENT * QueryThreshold.CENSUS_STEP_DOCUMENTS.value()) {
            costSinceStep = 0;
            step(newestFor(snapshot), snapshot);
        }
    }

    /**
     * Returns the complete census of a snapshot, or null if that needs more than one step.
     *
     * @param insists whether the caller would otherwise read the whole collection, and so takes all steps
     */
    @Nullable
    Census at(Published snapshot, boolean insists, WorkLimits limits) {
        Census census = step(newestFor(snapshot), snapshot);
        while (census != null && !census.isCompleteAt(snapshot)) {
            limits.check();
            census = insists ? step(census, snapshot) : null;
        }
        return census;
    }

    /** Returns null at a damaged document, because only a statement that reads that document itself must fail. */
    private @Nullable Census step(Census census, Published snapshot) {
        if (census.isCompleteAt(snapshot)) {
            return census;
        }
        try {
            Census next = census.step(snapshot);
            snapshot.censuses().keep(this, next);
            return next;
        } catch (IbidException failure) {
            if (failure.code() != ErrorCode.STORE_CORRUPT) {
                throw failure;
            }
            return null;
        }
    }

    private Census newestFor(Published snapshot) {
        Census known = snapshot.censuses().newest(this, snapshot.commitId());
        if (known != null && !(known.mayBeImproved() && isRestartDue(snapshot))) {
            return known;
        }
        costSinceStart = 0;
        return new Census(snapshot, collection, typing, hideHusks);
    }

    private boolean isRestartDue(Published snapshot) {
        return costSinceStart > snapshot.count(collection).visible(false) * SCANNED_DOCUMENT * SCANS_BEFORE_RESTART;
    }
}
