package io.ibid.core.store.decision;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Warning;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.RecordFlags;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.View;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/** Enforces the size limits of a written document. Stateless. */
final class DocumentSize {
    private static final int SMALL_MAP_BYTES = 256;

    private DocumentSize() {}

    /**
     * Throws {@code query/execution} above the hard limit. Warns above the soft limit, and of a document that is too
     * large to sync.
     */
    static void check(
            DocumentId document, Encoded encoded, WriteSettings settings, String verb, List<Warning> warnings) {
        checkStored(document, encoded.valueBytes(), settings, verb, warnings);
        checkSent(document, encoded, warnings);
    }

    private static void checkStored(
            DocumentId document, long bytes, WriteSettings settings, String verb, List<Warning> warnings) {
        if (bytes <= settings.softBytesMax()) {
            return;
        }
        String id = Json.write(document.value());
        if (settings.refuses(bytes)) {
            throw new IbidException(
                    ErrorCode.QUERY_EXECUTION,
                    "Query failed: DQL Internal execution error: " + verb + " failed: <store> Document `_id = " + id
                            + "` size is " + bytes + " bytes and exceeds limit of " + settings.hardBytesMax()
                            + " bytes");
        }
        warnings.add(new Warning(
                document.value(),
                "Document `_id = " + id + "` size is " + kilobytes(bytes) + " KB exceeds recommended limit of "
                        + kilobytes(settings.softBytesMax()) + " KB bytes and might have reduced performance"));
    }

    /**
     * Warns if the document is too large for the wire, which repeats a map's keys for each field in it. That adds less
     * than the square of the stored size.
     */
    private static void checkSent(DocumentId document, Encoded encoded, List<Warning> warnings) {
        long stored = encoded.valueBytes();
        if (!SyncThreshold.ENTRY_BYTES.isExceededBy(stored * stored)) {
            return;
        }
        boolean hasMaps = RecordFlags.has(encoded.flags(), RecordFlags.TYPED);
        if (hasMaps && stored + repeatedKeyBytesMax(new View(encoded.body()), 0) <= SyncThreshold.ENTRY_BYTES.value()) {
            return;
        }
        long sent = stored + (hasMaps ? repeatedKeyBytes(new View(encoded.body()), 0) : 0);
        if (SyncThreshold.ENTRY_BYTES.isExceededBy(sent)) {
            warnings.add(new Warning(
                    document.value(),
                    "Document `_id = " + Json.write(document.value()) + "` will not sync: it takes about " + sent
                            + " bytes on the wire, where each field repeats its path, and exceeds the limit of "
                            + SyncThreshold.ENTRY_BYTES.value() + " bytes. Use shorter keys or fewer fields"));
        }
    }

    /** Returns an upper bound without entering small maps, such as a list's entries. A field takes three bytes or more, and repeats only keys that are stored before it. */
    private static long repeatedKeyBytesMax(View map, long pathBytes) {
        long bytes = 0;
        for (int i = map.size() - 1; i >= 0; i--) {
            View field = map.child(i);
            long size = field.sizeBytes();
            long fieldPathBytes = pathBytes + map.nameBytes(i) + 1;
            if (field.fieldType() != FieldType.MAP) {
                bytes += pathBytes;
            } else {
                bytes += size > SMALL_MAP_BYTES
                        ? repeatedKeyBytesMax(field, fieldPathBytes)
                        : size / 3 * (fieldPathBytes + size / 2);
            }
        }
        return bytes;
    }

    private static long repeatedKeyBytes(View map, long pathBytes) {
        long bytes = 0;
        for (int i = 0; i < map.size(); i++) {
            View field = map.child(i);
            bytes += field.fieldType() == FieldType.MAP
                    ? repeatedKeyBytes(field, pathBytes + map.nameBytes(i) + 1)
                    : pathBytes;
        }
        return bytes;
    }

    private static String kilobytes(long bytes) {
        return BigDecimal.valueOf(bytes, 3).setScale(1, RoundingMode.HALF_UP).toString();
    }
}
