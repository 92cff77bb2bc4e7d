package io.ibid.server.filter;

import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Principal;
import io.ibid.server.routing.Role;
import io.ibid.server.routing.Route;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Refuses a client's requests beyond a rate with 429 and {@code Retry-After}. Refused requests do not count. */
public final class RateLimit implements Filter {
    /** A load balancer must not take a busy server for a dead one. */
    private static final Set<String> PROBES = Set.of("/health", "/ready");

    /** An IPv6 subscriber has a whole /64 network. */
    private static final int NETWORK_BYTES = 8;

    private final Rate rate;
    private final String clientKind;
    private final Function<Exchange, @Nullable String> client;
    private final TokenBuckets buckets;

    /** @param client names the bucket of a request; null if the request is not limited */
    private RateLimit(Rate rate, String clientKind, Function<Exchange, @Nullable String> client) {
        this.rate = rate;
        this.clientKind = clientKind;
        this.client = client;
        this.buckets = new TokenBuckets(rate, System::nanoTime);
    }

    /** Goes before authentication, so that logins and wrong keys count. */
    public static RateLimit perAddress(Rate rate) {
        return new RateLimit(rate, "address", exchange -> isProbe(exchange) ? null : network(exchange.clientAddress()));
    }

    /** Goes after authentication. */
    public static RateLimit perKey(Rate rate) {
        return new RateLimit(rate, "key", RateLimit::key);
    }

    private static boolean isProbe(Exchange exchange) {
        Route route = exchange.route();
        return route != null && PROBES.contains(route.path());
    }

    private static String network(InetAddress address) {
        byte[] bytes = address.getAddress();
        return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, NETWORK_BYTES));
    }

    private static @Nullable String key(Exchange exchange) {
        Principal principal = exchange.principal();
        if (principal.role() == Role.NONE) {
            return null;
        }
        return principal.role() == Role.OPERATOR ? "" : exchange.databaseId() + "/" + principal.name();
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        take(client.apply(exchange));
        next.run();
    }

    /** Counts a request of an address that does not pass through the filters. */
    void count(InetAddress address) {
        take(network(address));
    }

    private void take(@Nullable String bucket) {
        long waitNanos = bucket == null ? 0 : buckets.take(bucket);
        if (waitNanos > 0) {
            long seconds = Math.ceilDiv(waitNanos, TimeUnit.SECONDS.toNanos(1));
            throw new Failure(
                            429,
                            "http/too-many-requests",
                            "this " + clientKind + " has exceeded its limit of " + rate + "; retry in " + seconds
                                    + " s")
                    .with("Retry-After", Long.toString(seconds))
                    .refusal();
        }
    }
}
