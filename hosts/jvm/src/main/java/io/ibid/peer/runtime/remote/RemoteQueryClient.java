package io.ibid.peer.runtime.remote;

import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.RemoteQuery;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.remote.RemoteQueries;
import io.ibid.core.remote.RemoteRequest;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.statement.Statements;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.peer.runtime.thread.StatementThread;
import io.ibid.runtime.remote.ReachablePeers;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/** Sends remote queries to the {@link ReachablePeers}, directly or through relays. Any thread but the loop's. */
public final class RemoteQueryClient {
    private final Database database;
    private final Loop loop;
    private final Statements statements;
    private final boolean isServer;

    public RemoteQueryClient(Database database, Loop loop, Statements statements, boolean isServer) {
        this.database = database;
        this.loop = loop;
        this.statements = statements;
        this.isServer = isServer;
    }

    /**
     * Sends a statement {@code SYNC CONTEXT (PEERS WHERE condition) SELECT ...}.
     *
     * @param isTooLarge tests whether a number of bytes exceeds the limit for all responses together
     * @throws IbidException for any error in the statement
     */
    public RemoteQueryCall send(String text, Value.Struct arguments, boolean strict, LongPredicate isTooLarge) {
        RemoteQuery query = StatementThread.prepare(
                text, () -> RemoteQuery.prepare(text, database.settings().options(strict)));
        List<PeerKey> devices = new ArrayList<>();
        try (Execution peers = statements.read(query.peers(), arguments, ExecuteOptions.FLEXIBLE)) {
            for (ResultRow row = peers.next(); row != null; row = peers.next()) {
                if (row.value().get("isDittoServer").equals(Value.FALSE)
                        && row.value().get(RemoteQuery.PEER_KEY) instanceof Value.Text(String key)) {
                    devices.add(PeerKey.parse(key));
                }
            }
        }
        long timeoutMs = TimeUnit.SECONDS.toMillis(
                database.parameters().current().get(Catalogue.REMOTE_QUERY_REQUEST_TIMEOUT_SECS));
        RemoteRequest request = new RemoteRequest(query.remoteStatement().text(), strict, arguments);
        return new RemoteQueryCall(loop, sender(), devices, request, timeoutMs, isTooLarge);
    }

    /** A server queries its own devices directly on their links, which devices of version 0.1 also understand. */
    private RemoteQueryCall.Sender sender() {
        Set<PeerKey> ownDevices = database.remoteQueries().connectedPeers().stream()
                .map(RemoteQueries.ConnectedPeer::key)
                .collect(Collectors.toSet());
        return (to, request, limits, done) -> isServer && ownDevices.contains(to)
                ? database.remoteQueries().send(to, request, limits, done)
                : database.routedQueries().send(to, request, limits, done);
    }
}
