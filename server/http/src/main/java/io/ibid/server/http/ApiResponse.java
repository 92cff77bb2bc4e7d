package io.ibid.server.http;

import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The response to a request: a head, rows and a tail, which are sent in that order. Its owner closes it. */
public interface ApiResponse extends AutoCloseable {

    /** Returns the response to a statement that failed, or was not run. */
    static ApiResponse failed(QueryType type, Failure failure) {
        return new StatementResponse(Summary.failed(type, failure), null);
    }

    /** Returns the HTTP status. */
    int status();

    Map<String, String> headers();

    byte[] head(Format format);

    @Nullable
    Spool rows();

    /** Writes the tail. Every call yields the same pieces. */
    void tail(Format format, Consumer<byte[]> pieces);

    @Override
    default void close() {
        Spool rows = rows();
        if (rows != null) {
            rows.close();
        }
    }
}
