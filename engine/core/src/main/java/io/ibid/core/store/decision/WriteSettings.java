package io.ibid.core.store.decision;

import io.ibid.core.store.read.ReadSettings;

/**
 * The settings under which a transaction reads and writes documents.
 *
 * @param reading which documents are visible
 * @param softBytesMax {@code document_size_soft_limit_bytes}: a larger document is written with a warning
 * @param hardBytesMax {@code document_size_hard_limit_bytes}: a larger document is rejected; has no effect if it is
 *     below the soft limit
 * @param hintFields the fields that tombstones keep
 * @param retention the copies that evictions keep
 */
public record WriteSettings(
        ReadSettings reading, long softBytesMax, long hardBytesMax, HintFields hintFields, Retention retention) {

    /** Shows husks, limits documents at 256 KiB and 5 MiB, keeps no hints, and retains nothing. */
    public static final WriteSettings STANDARD = new WriteSettings(ReadSettings.SHOWN, 262_144, 5_242_880);

    public WriteSettings(ReadSettings reading, long softBytesMax, long hardBytesMax) {
        this(reading, softBytesMax, hardBytesMax, HintFields.NONE, Retention.NONE);
    }

    /** Whether a document of this size is rejected. */
    boolean refuses(long bytes) {
        return bytes > hardBytesMax && hardBytesMax >= softBytesMax;
    }
}
