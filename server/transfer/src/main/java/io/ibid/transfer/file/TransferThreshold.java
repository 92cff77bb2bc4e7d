package io.ibid.transfer.file;

import io.ibid.core.threshold.Threshold;
import io.ibid.server.threshold.ListenerThreshold;

/** Thresholds of the commands {@code import} and {@code export}. */
public enum TransferThreshold implements Threshold {
    /** Documents that are inserted in one transaction. */
    IMPORT_BATCH_DOCUMENTS(Range.tunable(500, 1, 4)),

    /** Memory of the documents that are inserted in one transaction. */
    IMPORT_BATCH_BYTES(Range.tunable(4 << 20, 1, 2_048)),

    /** Bytes at the start of a file from which its encoding, its separator and its header are detected. */
    IMPORT_SAMPLE_BYTES(Range.limit(1 << 20)),

    /** Rows at the start of a table in which the header is looked for. */
    IMPORT_SAMPLE_ROWS(Range.limit(100)),

    /** Members of a JSON object among which the list of its records is looked for. */
    IMPORT_SURVEYED_MEMBERS(Range.limit(100)),

    /** The memory of one record while it is read, unless an eighth of the heap is less. */
    IMPORT_RECORD_BYTES(Range.limit(128 << 20)),

    /** Hashes of ids that are sorted in memory to find duplicates; more go through temporary files. */
    IMPORT_SORTED_IDS(Range.tunable(1 << 19, 1, 8)),

    /** Hashes of possibly repeated ids for which the file is searched. */
    IMPORT_SUSPECTED_IDS(Range.limit(10_000)),

    /** The maximum size of an attachment that is imported over HTTP, which is a server's default limit. */
    UPLOAD_BYTES(Range.limit(ListenerThreshold.HTTP_ATTACHMENT_BYTES.range().production())),

    /** Different warnings that are listed; the others are counted. */
    TRANSFER_LISTED_WARNINGS(Range.limit(50)),

    /** Bytes of an attachment in one line of an archive. */
    EXPORT_CHUNK_BYTES(Range.tunable(48 << 10, 1, 1_000)),

    /** The number of written attachments that an export remembers. Beyond it, an attachment may be written twice. */
    EXPORT_REMEMBERED_ATTACHMENTS(Range.tunable(100_000, 1, 2));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    TransferThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
