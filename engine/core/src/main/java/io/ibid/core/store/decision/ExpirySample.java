package io.ibid.core.store.decision;

import java.util.Arrays;

/**
 * Spares the {@link Reaper} a daily scan of records that last for years: it scans those of a collection only if one of
 * the first {@link #SIZE} has expired. Their keys are hashes, so the first ones are a random sample, and a scan comes
 * when about one record in {@link #SIZE} has expired.
 */
final class ExpirySample {
    private static final int SIZE = 32;

    private byte[] collection = {};
    private long records;
    private boolean hasExpired;

    /** Notes the next record of the scan, by the key prefix of its collection. */
    void add(byte[] prefix, boolean isExpired) {
        if (!Arrays.equals(prefix, collection)) {
            collection = prefix;
            records = 0;
            hasExpired = false;
        }
        records++;
        hasExpired |= isExpired;
    }

    /** Returns whether the scan skips the rest of the last record's collection. */
    boolean skipsRest() {
        return records >= SIZE && !hasExpired;
    }
}
