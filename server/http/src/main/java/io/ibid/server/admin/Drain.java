package io.ibid.server.admin;

import io.helidon.http.HeaderValues;
import io.ibid.peer.runtime.thread.InFlight;
import io.ibid.server.database.Databases;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Route;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a server out of service without losing a response. As a filter, it counts running requests, and rejects new
 * ones once the drain's delay has passed.
 */
public final class Drain implements Filter {
    private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

    /** The routes that monitor the drain itself, and are therefore always served. */
    private static final Set<String> PROBES = Set.of("/health", "/ready", "/metrics");

    private final Databases databases;
    private final InFlight requests = new InFlight();
    private final List<Runnable> streams = new ArrayList<>();
    /** The forwarded requests that were running when the drain began to wait. */
    private final InFlight forwarded = new InFlight();

    private volatile boolean hasBegun;

    public Drain(Databases databases) {
        this.databases = databases;
    }

    /**
     * Registers an action that ends streaming responses, which would never finish by themselves. Call it before the
     * server starts.
     */
    public void endStreamsWith(Runnable end) {
        streams.add(end);
    }

    boolean hasBegun() {
        return hasBegun;
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        Route route = exchange.route();
        if (route != null && PROBES.contains(route.path())) {
            next.run();
            return;
        }
        requests.enter(() -> rejection(exchange));
        try {
            next.run();
        } finally {
            requests.exit();
        }
    }

    /**
     * Filters the requests that other servers forward. They are never rejected, because this server leads until it
     * leaves the cluster.
     */
    public void applyToForwarded(Exchange exchange, Runnable next) {
        boolean isAwaited = forwarded.tryEnter();
        try {
            next.run();
        } finally {
            if (isAwaited) {
                forwarded.exit();
            }
        }
    }

    private static Rejection rejection(Exchange exchange) {
        exchange.response().header(HeaderValues.CONNECTION_CLOSE);
        return new Failure(503, "http/unavailable", "the server is shutting down; try again in a moment")
                .with("Retry-After", "1")
                .rejection();
    }

    /**
     * Fails {@code /ready}, rejects new requests, waits for the running ones, and then ends the sessions of devices.
     * The sessions end last because a running remote query needs them.
     *
     * @param delay how long new requests are still served, so that a load balancer can notice {@code /ready} first
     * @param timeout how long to wait for the running requests
     * @param handOver gives the databases of a cluster to other servers, so that this one only forwards
     */
    public void run(Duration delay, Duration timeout, Runnable handOver) {
        hasBegun = true;
        LOG.info("Draining: new requests are refused in {} s", delay.toSeconds());
        handOver.run();
        try {
            Thread.sleep(delay);
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
        streams.forEach(Runnable::run);
        long startNs = System.nanoTime();
        requests.close(timeout.toMillis());
        forwarded.close(timeout.minusNanos(System.nanoTime() - startNs).toMillis());
        databases.all().forEach(database -> database.open().sync().stop());
    }
}
