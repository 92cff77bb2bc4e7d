package io.ibid.server.http;

import io.ibid.core.value.Value;

/**
 * The value of a request's body, which counts against its client's share until it is closed. Any thread may close it,
 * more than once.
 */
public record ParsedBody(Value value, Runnable release) implements AutoCloseable {
    @Override
    public void close() {
        release.run();
    }
}
