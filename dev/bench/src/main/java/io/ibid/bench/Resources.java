package io.ibid.bench;

import java.util.ArrayDeque;
import java.util.Deque;

/** Closes any number of resources, the last one first. Confined to one thread. */
public final class Resources implements AutoCloseable {
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    public <T extends AutoCloseable> T add(T resource) {
        open.add(resource);
        return resource;
    }

    @Override
    public void close() {
        if (open.isEmpty()) {
            return;
        }
        try (AutoCloseable first = open.remove()) {
            close();
        } catch (RuntimeException cause) {
            throw cause;
        } catch (Exception cause) {
            throw new BenchmarkFailure("closing a side failed: " + cause, cause);
        }
    }
}
