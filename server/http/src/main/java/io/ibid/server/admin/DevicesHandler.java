package io.ibid.server.admin;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;

/** {@code DELETE /api/v5/mesh/{peerKey}}: drops the sync state and the last report of a peer that is not connected. */
public final class DevicesHandler {
    /**
     * Evicts the report, because a deletion would sync to the device if it returns, and remove the device's own copy.
     */
    private static final String EVICT_REPORT = "EVICT FROM " + DocumentKey.SMALL_PEER_INFO + " WHERE _id = :peerKey";

    private final AuditLog audit;

    public DevicesHandler(AuditLog audit) {
        this.audit = audit;
    }

    public void forget(Exchange exchange) {
        PeerKey peer = PeerKey.parse(exchange.parameter("peerKey"));
        Value.Struct forgotten = Value.Struct.builder(1)
                .put("peerKey", Value.of(peer.toString()))
                .build();
        OpenDatabase database = exchange.database().open();
        if (peer.toString().equals(database.peerKey()) || !database.sync().tryExpirePeer(peer)) {
            throw Failure.conflict("cannot forget " + peer + ", because it is connected")
                    .rejection();
        }
        database.execute(EVICT_REPORT, forgotten, ExecuteOptions.FLEXIBLE).close();
        audit.record(exchange, "device.forget", forgotten);
        exchange.sendJson(200, forgotten);
    }
}
