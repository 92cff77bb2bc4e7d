package io.ibid.server.filter;

import io.ibid.server.admission.Rate;
import io.ibid.server.admission.RateLimiter;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Route;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Set;

/** Limits the rate of each address. Runs before authentication, so that logins and wrong keys count. */
public final class RateLimit implements Filter {
    /** These routes are not limited, so that a load balancer does not mistake a busy server for a dead one. */
    private static final Set<String> PROBES = Set.of("/health", "/ready");

    /** Addresses are counted by this prefix, because an IPv6 subscriber has a whole /64 network. */
    private static final int NETWORK_BYTES = 8;

    private final RateLimiter limiter;

    RateLimit(Rate rate) {
        this.limiter = new RateLimiter(rate, "address");
    }

    private static boolean isProbe(Exchange exchange) {
        Route route = exchange.route();
        return route != null && PROBES.contains(route.path());
    }

    private static String network(InetAddress address) {
        byte[] bytes = address.getAddress();
        return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, NETWORK_BYTES));
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        if (!isProbe(exchange)) {
            count(exchange.clientAddress());
        }
        next.run();
    }

    /** Counts one request. A WebSocket request, which bypasses the filters, is counted here too. */
    void count(InetAddress address) {
        limiter.count(network(address));
    }
}
