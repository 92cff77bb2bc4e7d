package io.ibid.core.store.decision;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Warning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import java.util.List;
import java.util.Locale;

/** Holds a written document to the limits of its size. Stateless. */
final class DocumentSize {
    private DocumentSize() {}

    /** Adds a warning above the soft limit, and throws {@code query/execution} above the hard one. */
    static void check(DocumentId document, long bytes, WriteSettings settings, String verb, List<Warning> warnings) {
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

    private static String kilobytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f", bytes / 1000.0);
    }
}
