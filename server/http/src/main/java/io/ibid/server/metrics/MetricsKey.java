package io.ibid.server.metrics;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.auth.ApiKey;
import io.ibid.server.auth.Authentication;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Route;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /metrics} to the key of {@code --metrics-key}. The key is an option, and its requests are never
 * forwarded, so each server of a cluster reports on itself, and needs neither a leader nor Kafka for that. On any other
 * route the key is treated as unknown.
 */
public final class MetricsKey implements Filter {
    private final ApiKey key;
    private final Metrics metrics;

    /**
     * Creates the filter.
     *
     * @throws IbidException {@code validation/invalid} if the key is too short, or is the operator key
     */
    public MetricsKey(String text, @Nullable String operatorKey, Metrics metrics) {
        if (text.equals(operatorKey)) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "--metrics-key must differ from --api-key, which opens everything");
        }
        try {
            this.key = ApiKey.of(text);
        } catch (IbidException e) {
            throw new IbidException(e.code(), "--metrics-key: " + e.getMessage(), e);
        }
        this.metrics = metrics;
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        Route route = exchange.route();
        String credential =
                route != null && route.path().equals(Metrics.PATH) ? Authentication.credential(exchange) : null;
        if (credential != null && key.matches(credential)) {
            metrics.send(exchange, !exchange.namesDatabase());
        } else {
            next.run();
        }
    }
}
