package io.ibid.server.filter;

import io.ibid.server.routing.Filter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who may send requests, and how often.
 *
 * @param origins see {@link Cors}
 * @param proxies whose {@code X-Forwarded-For} is believed
 * @param perAddress null for no limit
 * @param perKey null for no limit
 */
public record TrafficPolicy(
        List<String> origins,
        List<Network> proxies,
        @Nullable Rate perAddress,
        @Nullable Rate perKey) {
    public static final TrafficPolicy DEFAULT = new TrafficPolicy(List.of(Cors.ANY), List.of(), null, null);

    /** The filters that go before authentication. CORS precedes the limit, so that a page can read a 429. */
    public List<Filter> beforeAuthentication() {
        List<Filter> filters = new ArrayList<>();
        if (!proxies.isEmpty()) {
            filters.add(new ForwardedAddress(proxies));
        }
        filters.add(new Cors(origins));
        if (perAddress != null) {
            filters.add(RateLimit.perAddress(perAddress));
        }
        return filters;
    }

    public List<Filter> afterAuthentication() {
        return perKey == null ? List.of() : List.of(RateLimit.perKey(perKey));
    }
}
