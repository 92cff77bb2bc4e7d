package io.ibid.server.filter;

import io.ibid.server.admission.Rate;
import io.ibid.server.http.UpgradeGuard;
import io.ibid.server.routing.Filter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which clients may send requests, and how often.
 *
 * @param origins see {@link Cors}
 * @param proxies the proxies whose {@code X-Forwarded-For} is trusted
 * @param perAddress null for no limit
 * @param perKey null for no limit
 */
public record TrafficPolicy(
        List<String> origins,
        List<Network> proxies,
        @Nullable Rate perAddress,
        @Nullable Rate perKey) {
    public static final TrafficPolicy DEFAULT = new TrafficPolicy(List.of(Cors.ANY), List.of(), null, null);

    /**
     * The filters that enforce a policy for one server.
     *
     * @param onForwarded replaces {@code beforeAuthentication} for a request that another server forwards. The client's
     *     address is limited on the leader too, so a client gains nothing by spreading its requests over the servers
     */
    public record Guards(List<Filter> beforeAuthentication, List<Filter> onForwarded, UpgradeGuard upgrades) {}

    /**
     * Creates the filters. CORS precedes the rate limit, so that a page can read a 429. An address has one limit for
     * its requests and its WebSockets together.
     */
    public Guards newGuards() {
        ForwardedAddress forwarded = new ForwardedAddress(proxies);
        List<Filter> before = new ArrayList<>();
        if (!proxies.isEmpty()) {
            before.add(forwarded);
        }
        Cors cors = new Cors(origins);
        before.add(cors);
        UpgradeGuard upgrades = (connected, headers) -> cors.checkUpgrade(headers);
        List<Filter> onForwarded = new ArrayList<>();
        if (perAddress != null) {
            RateLimit limit = new RateLimit(perAddress);
            before.add(limit);
            onForwarded.add(limit);
            upgrades = (connected, headers) -> {
                cors.checkUpgrade(headers);
                limit.count(forwarded.client(connected, headers));
            };
        }
        return new Guards(before, onForwarded, upgrades);
    }
}
