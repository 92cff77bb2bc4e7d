package io.ibid.server.forward;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;
import io.ibid.server.routing.Role;
import org.jspecify.annotations.Nullable;

/** Serves the status of the cluster. Another server that calls the route gets only this server's replicas, and merges them with the rest. */
public final class ClusterHandler {
    public static final String PATH = "/api/v5/cluster";

    private static final Value NO_CLUSTER = Value.Struct.builder()
            .put("id", Value.NULL)
            .put("warnings", Value.Array.EMPTY)
            .put("servers", Value.Array.EMPTY)
            .put("databases", Value.Array.EMPTY)
            .build();

    private final @Nullable Cluster cluster;

    /** @param cluster null on a single server */
    public ClusterHandler(@Nullable Cluster cluster) {
        this.cluster = cluster;
    }

    public void send(Exchange exchange) {
        Principal principal = exchange.principal();
        boolean hashes = wantsHashes(exchange);
        if (hashes) {
            principal.require(Role.OPERATOR);
        }
        if (cluster == null) {
            exchange.sendJson(200, NO_CLUSTER);
        } else if (principal.equals(Principal.SERVER)) {
            exchange.sendJson(200, cluster.describeReplicas(hashes));
        } else {
            exchange.sendJson(200, cluster.describe(principal.role().includes(Role.OPERATOR), hashes));
        }
    }

    private static boolean wantsHashes(Exchange exchange) {
        String value = exchange.request().query().first("hashes").orElse("false");
        if (!value.equals("true") && !value.equals("false")) {
            throw new IbidException(ErrorCode.VALIDATION, "the parameter hashes can be true or false, not " + value);
        }
        return value.equals("true");
    }
}
