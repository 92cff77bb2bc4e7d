package io.ibid.server.forward;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;
import io.ibid.server.routing.Role;
import org.jspecify.annotations.Nullable;

/**
 * Serves the status of the cluster, and recoveries. Another server that asks for the status gets only this server's
 * replicas.
 */
public final class ClusterHandler {
    public static final String PATH = "/api/v5/cluster";

    private static final Value NO_CLUSTER = Value.Struct.builder()
            .put("id", Value.NULL)
            .put("warnings", Value.Array.EMPTY)
            .put("servers", Value.Array.EMPTY)
            .put("databases", Value.Array.EMPTY)
            .build();

    private final @Nullable Cluster cluster;
    private final AuditLog audit;

    /**
     * Creates the handler.
     *
     * @param cluster null on a single server
     */
    public ClusterHandler(@Nullable Cluster cluster, AuditLog audit) {
        this.cluster = cluster;
        this.audit = audit;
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

    /** Recovers a database, and responds once it has a leader again, or after the usual wait for a leader. */
    public void recover(Exchange exchange) throws InterruptedException {
        String id = exchange.parameter("id");
        if (!(exchange.readBody() instanceof Value.Struct body
                && body.size() == 1
                && body.get("keep") instanceof Value.Text(String keep)
                && (keep.equals("replica") || keep.equals("log")))) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot recover a database: the body must be {\"keep\": \"replica\"} or {\"keep\": \"log\"}");
        }
        if (cluster == null) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "cannot recover the database " + id + ": this server is not in a cluster");
        }
        if (!cluster.recover(id, keep.equals("log") ? Cluster.History.LOG : Cluster.History.REPLICA)) {
            throw Failure.notFound("cannot recover the database " + id + ": it does not exist")
                    .rejection();
        }
        Value.Struct decision = Value.Struct.builder()
                .put("id", Value.of(id))
                .put("keep", Value.of(keep))
                .build();
        audit.record(exchange, "database.recover", decision);
        LeaderWait wait = new LeaderWait();
        while (cluster.leaderOf(id) == null && !wait.hasExpired()) {
            wait.pause();
        }
        exchange.sendJson(200, decision);
    }

    private static boolean wantsHashes(Exchange exchange) {
        String value = exchange.request().query().first("hashes").orElse("false");
        if (!value.equals("true") && !value.equals("false")) {
            throw new IbidException(ErrorCode.VALIDATION, "the parameter hashes can be true or false, not " + value);
        }
        return value.equals("true");
    }
}
