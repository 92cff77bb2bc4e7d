package io.ibid.server.http;

import java.net.http.HttpClient;
import java.util.concurrent.TimeUnit;

/**
 * Holds an HTTP client, and replaces it when its requests fail. The JDK's client has one selector thread, and fails every
 * request once a full heap has ended that thread. Thread-safe.
 */
public final class RenewedHttpClient {
    /** The least time between two replacements of a running client, since an outage fails many requests at once. */
    private static final long RENEWAL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final HttpClient.Builder builder;
    private HttpClient client;
    private boolean isShutDown;
    private long createdNs = System.nanoTime();

    public RenewedHttpClient(HttpClient.Builder builder) {
        this.builder = builder;
        this.client = builder.build();
    }

    /** Returns the client for the next request. */
    public synchronized HttpClient current() {
        if (client.isTerminated()) {
            renew();
        }
        return client;
    }

    /** Reports that a request of this client has got no response. Its other requests in flight continue. */
    @SuppressWarnings("ReferenceEquality") // another request may have replaced the client already
    public synchronized void onNoResponse(HttpClient failed) {
        if (failed == client && System.nanoTime() - createdNs >= RENEWAL_INTERVAL_NS) {
            renew();
        }
    }

    /** Aborts the current client's requests, and makes all later ones fail. */
    public synchronized void shutdownNow() {
        isShutDown = true;
        client.shutdownNow();
    }

    private void renew() {
        if (isShutDown) {
            return;
        }
        HttpClient old = client;
        client = builder.build();
        createdNs = System.nanoTime();
        old.shutdown();
    }
}
