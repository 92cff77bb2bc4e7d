package io.ibid.server.admission;

import static io.ibid.server.threshold.ServerThreshold.HTTP_ATTACHMENT_STREAMS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_LARGE_RESULTS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_OBSERVE_STREAMS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_QUEUED_STATEMENTS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_RUNNING_REMOTE_QUERIES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_RUNNING_STATEMENTS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_TRANSFERS;
import static io.ibid.server.threshold.ServerThreshold.RUNNING_BACKUPS;

import io.ibid.server.threshold.ServerThreshold;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A resource that requests hold for a while, and that a {@link FairShare} divides. */
public enum Resource {
    CONNECTIONS("connections", 14, 1, null),
    RUNNING_STATEMENTS("running statements", 2, 1, HTTP_RUNNING_STATEMENTS),
    WAITING_STATEMENTS("waiting statements", 2, 1, HTTP_QUEUED_STATEMENTS),
    BODY_MEMORY("memory for large bodies", 2, 1, null),
    PARSED_MEMORY("memory for parsed values", 14, 1, null),
    STATEMENT_MEMORY("memory for statements", 6, 1, null),
    LIVE_QUERIES("live queries", 2, 5, HTTP_OBSERVE_STREAMS),
    LARGE_RESULTS("space for large results", 2, 1, HTTP_LARGE_RESULTS),
    ATTACHMENT_STREAMS("uploads and downloads", 2, 1, HTTP_ATTACHMENT_STREAMS),
    TRANSFERS("imports and exports", 2, 5, HTTP_TRANSFERS),
    BACKUPS("backups", 2, 60, RUNNING_BACKUPS),
    REMOTE_QUERIES("remote queries", 2, 1, HTTP_RUNNING_REMOTE_QUERIES);

    final String noun;

    /** How much a client may hold for each unit that it leaves free. It is high where unused capacity is costly. */
    final int alpha;

    final int retrySeconds;

    /** The amount that an unrestricted credential gets when it is alone, or null if that depends on the machine. */
    final @Nullable ServerThreshold threshold;

    Resource(String noun, int alpha, int retrySeconds, @Nullable ServerThreshold threshold) {
        this.threshold = threshold;
        this.noun = noun;
        this.alpha = alpha;
        this.retrySeconds = retrySeconds;
    }

    /** Returns the resource's label in metrics. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
