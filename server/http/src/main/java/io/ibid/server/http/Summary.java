package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_LISTED_WARNINGS;

import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All parts of a response except its rows.
 *
 * @param items the number of rows
 * @param commitId the commit at which the statement ran, or which it made; null if no statement ran
 * @param mutatedIds not copied, because the list may hold millions of packed ids
 * @param warnings at most {@code HTTP_LISTED_WARNINGS}
 */
public record Summary(
        QueryType type,
        @Nullable Long commitId,
        int items,
        List<Value> mutatedIds,
        @Nullable Failure failure,
        List<Warning> warnings,
        long totalWarnings) {

    public Summary {
        warnings = List.copyOf(warnings.subList(0, HTTP_LISTED_WARNINGS.cap(warnings.size())));
    }

    public static Summary failed(QueryType type, Failure failure) {
        return new Summary(type, null, 0, List.of(), failure, List.of(), 0);
    }
}
