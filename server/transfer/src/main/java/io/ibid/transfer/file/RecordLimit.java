package io.ibid.transfer.file;

import static io.ibid.transfer.file.TransferThreshold.IMPORT_RECORD_BYTES;

import io.ibid.core.settings.Catalogue;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Count;

/**
 * Bounds the memory of one record while it is read, so that a missing bracket or a huge record is rejected and does not
 * fill the heap.
 */
public final class RecordLimit {
    /** Roughly the heap that a value needs in addition to its characters. */
    public static final int VALUE_BYTES = 48;

    /** The default limit on the size of a stored document. */
    public static final long STANDARD_DOCUMENT_BYTES =
            ((Value.Int) Catalogue.DOCUMENT_SIZE_HARD_LIMIT_BYTES.standard()).value();

    private static final long HEAP_SHARE = Runtime.getRuntime().maxMemory() / 8;

    private RecordLimit() {}

    public static int bytes() {
        return (int) Math.min(HEAP_SHARE, IMPORT_RECORD_BYTES.value());
    }

    public static boolean isExceededBy(long bytes) {
        return IMPORT_RECORD_BYTES.isExceededBy(bytes) || bytes > HEAP_SHARE;
    }

    /** Returns the message for a record that is too large. */
    public static String problem() {
        return "the record that begins here is too large: the limit of a document is " + (STANDARD_DOCUMENT_BYTES >> 20)
                + " MiB, and reading one may take " + Count.bytes(bytes()) + " of memory"
                + (HEAP_SHARE < IMPORT_RECORD_BYTES.value() ? " (an eighth of -Xmx)" : "");
    }
}
