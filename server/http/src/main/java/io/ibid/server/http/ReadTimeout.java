package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_READ_TIMEOUT_MS;

import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.helidon.http.HttpPrologue;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.http.Filter;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import io.helidon.webserver.http1.Http1ConnectionListener;
import io.ibid.peer.platform.FullHeap;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Closes connections on which a request stalls, because the web server would wait forever. Checking the waiting threads
 * periodically costs less than a timer for each request.
 */
final class ReadTimeout implements Http1ConnectionListener, Filter, AutoCloseable {
    /** The deadline of each thread that waits for its client, by {@link System#nanoTime}. */
    private final ConcurrentMap<Thread, Long> ends = new ConcurrentHashMap<>();

    private final Duration silence;
    private final Connections connections;
    private final Thread watch;

    /**
     * Starts the thread that checks the deadlines.
     *
     * @param silence the timeout for a whole header, and for each part of a body
     */
    ReadTimeout(Duration silence, Connections connections) {
        this.silence = silence;
        this.connections = connections;
        this.watch = Thread.ofVirtual().name("http-read-timeout").start(() -> FullHeap.outlast(this::watch));
    }

    /** Returns how often the deadlines are checked. */
    static Duration period(Duration silence) {
        return silence.dividedBy(15);
    }

    private void watch() {
        try {
            while (true) {
                Thread.sleep(period(silence));
                long now = System.nanoTime();
                ends.forEach((thread, end) -> {
                    if (now - end >= 0 && ends.remove(thread, end)) {
                        HTTP_READ_TIMEOUT_MS.expired();
                        thread.interrupt(); // closes the connection from which it reads
                    }
                });
                // The web server closes these sooner, but its timer does not come back after a full heap.
                connections.closeIdle(silence.multipliedBy(2));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void begin() {
        HTTP_READ_TIMEOUT_MS.observe(false);
        ends.put(Thread.currentThread(), System.nanoTime() + silence.toNanos());
    }

    private void end() {
        ends.remove(Thread.currentThread());
    }

    /** Returns whether the calling thread has the first line of a request, but not all of its header. */
    boolean isHeaderAwaited() {
        return ends.containsKey(Thread.currentThread());
    }

    @Override
    public void prologue(ConnectionContext connection, HttpPrologue prologue) {
        ClientWatch.serve(connection); // done here, because the web server calls no listener if it has several
        begin();
    }

    @Override
    public void headers(ConnectionContext connection, Headers headers) {
        end();
        ChunkLimit.reset(connection.dataReader(), headers.contains(HeaderNames.TRANSFER_ENCODING));
        if (headers instanceof WritableHeaders<?> writable) {
            normalize(writable);
        }
    }

    /**
     * Normalizes headers for the web server, which matches the protocol of an upgrade and encodings case-sensitively,
     * and rejects even the encoding {@code identity}.
     */
    private static void normalize(WritableHeaders<?> headers) {
        headers.first(HeaderNames.UPGRADE)
                .ifPresent(protocol -> headers.set(HeaderNames.UPGRADE, protocol.toLowerCase(Locale.ROOT)));
        headers.value(HeaderNames.CONTENT_ENCODING)
                .ifPresent(encoding -> headers.set(HeaderNames.CONTENT_ENCODING, encoding.toLowerCase(Locale.ROOT)));
        if (headers.value(HeaderNames.CONTENT_ENCODING)
                .filter("identity"::equals)
                .isPresent()) {
            headers.remove(HeaderNames.CONTENT_ENCODING);
        }
    }

    @Override
    public void filter(FilterChain chain, RoutingRequest request, RoutingResponse response) {
        request.streamFilter(in -> new Body(ChunkLimit.guard(in)));
        try {
            chain.proceed();
        } finally {
            Connections.onResponse();
        }
    }

    private final class Body extends FilterInputStream {
        Body(InputStream in) {
            super(in);
        }

        @Override
        public int read() throws IOException {
            begin();
            try {
                return super.read();
            } finally {
                end();
            }
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            begin();
            try {
                return super.read(bytes, offset, length);
            } finally {
                end();
            }
        }
    }

    @Override
    public void close() {
        watch.interrupt();
    }
}
