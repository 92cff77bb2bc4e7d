package io.ibid.core.storage.sorted;

import io.ibid.core.storage.file.StoreCipher;

/**
 * A position between two entries of the journal, with the salt and the count that are needed to open the later entries.
 *
 * @param entries how many entries were sealed under this salt before it
 */
@SuppressWarnings("ArrayRecordComponent")
record LogPosition(long offset, byte[] salt, long entries) {
    static final LogPosition START = new LogPosition(0, new byte[StoreCipher.SALT_BYTES], 0);

    /** Returns the position after one more entry, which ends at this offset. */
    LogPosition next(long end) {
        return new LogPosition(end, salt, entries + 1);
    }
}
