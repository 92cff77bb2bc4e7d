package io.ibid.server.http;

import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a request came to: a head, rows and a tail, sent one after the other. Whoever has it closes it. */
public interface Answer extends AutoCloseable {

    /** The answer to a statement that failed, or was not run. */
    static Answer failed(QueryType type, Failure failure) {
        return new StatementAnswer(Summary.failed(type, failure), null);
    }

    /** Of HTTP. */
    int status();

    Map<String, String> headers();

    byte[] head(Format format);

    @Nullable
    Spool rows();

    /** The same pieces at each call. */
    void tail(Format format, Consumer<byte[]> pieces);

    @Override
    default void close() {
        Spool rows = rows();
        if (rows != null) {
            rows.close();
        }
    }
}
