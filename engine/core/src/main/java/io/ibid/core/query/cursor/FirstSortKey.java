package io.ibid.core.query.cursor;

import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/** The first sort key, shared by a sort and the scan below it, so that the scan reads few documents. */
final class FirstSortKey {
    /** The key of the scan's current row; null if the sort must evaluate it. */
    @Nullable
    Value current;

    /** The key of the last row within the sort's limit; null while the sort has fewer rows. */
    @Nullable
    Value cutoff;
}
