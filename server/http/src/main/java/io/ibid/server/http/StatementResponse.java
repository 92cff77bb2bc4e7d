package io.ibid.server.http;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The response to a statement: its encoded rows and its summary. */
public record StatementResponse(Summary summary, @Nullable Spool rows) implements ApiResponse {
    public static final HeaderName TRANSACTION_ID = HeaderNames.create("X-DITTO-TXN-ID");

    @Override
    public int status() {
        Failure failure = summary.failure();
        return failure == null ? 200 : failure.status();
    }

    @Override
    public Map<String, String> headers() {
        Failure failure = summary.failure();
        Long commitId = summary.commitId();
        if (failure != null) {
            return failure.headers();
        }
        return commitId == null ? Map.of() : Map.of(TRANSACTION_ID.defaultCase(), Long.toString(commitId));
    }

    @Override
    public byte[] head(Format format) {
        return format.head(summary);
    }

    @Override
    public void tail(Format format, Consumer<byte[]> pieces) {
        format.tail(summary, pieces);
    }
}
