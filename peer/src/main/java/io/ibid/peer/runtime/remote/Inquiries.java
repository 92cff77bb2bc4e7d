package io.ibid.peer.runtime.remote;

import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.RemoteQuery;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Typing;
import io.ibid.core.remote.Question;
import io.ibid.core.remote.RemoteQueries;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.statement.ExecuteOptions;
import io.ibid.peer.runtime.statement.Execution;
import io.ibid.peer.runtime.statement.Statements;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.peer.runtime.thread.StatementThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Asks the devices that are connected to this server. Who they are stands in {@code system:peers}, with what they have told of themselves.
 * Any thread but the loop's.
 */
public final class Inquiries implements SystemCollection {
    /** Names there, and in the documents that devices write about themselves. */
    private static final String[][] TOLD = {
        {"deviceName", "device_name"},
        {"os", "os"},
        {"dittoSdkVersion", "ditto_sdk_version"},
        {"peerMetadata", "peer_metadata"},
        {"metadata", "metadata"}
    };

    private final Database database;
    private final Loop loop;
    private final Statements statements;
    private final boolean isServer;

    public Inquiries(Database database, Loop loop, Statements statements, boolean isServer) {
        this.database = database;
        this.loop = loop;
        this.statements = statements;
        this.isServer = isServer;
    }

    @Override
    public String name() {
        return RemoteQuery.PEERS;
    }

    @Override
    public List<Value.Struct> rows() {
        List<Value.Struct> rows = new ArrayList<>();
        try (Published snapshot = database.published()) {
            Source source = snapshot.source(database.settings().reading());
            for (RemoteQueries.Asked peer : database.remoteQueries().partners()) {
                rows.add(row(source, peer));
            }
        }
        return rows;
    }

    private static Value.Struct row(Source source, RemoteQueries.Asked peer) {
        Value key = Value.of(peer.key().toString());
        Value.Struct.Builder row = Value.Struct.builder()
                .put("_id", key)
                .put(RemoteQuery.PEER_KEY, key)
                .put("isDittoServer", Value.of(peer.isServer()));
        Row told = source.find(DocumentKey.SMALL_PEER_INFO, DocumentId.of(key), Typing.FLEXIBLE);
        if (told != null) {
            for (String[] names : TOLD) {
                row.put(names[0], told.document().get(names[1]));
            }
        }
        return row.build();
    }

    /**
     * Asks with a statement {@code SYNC CONTEXT (PEERS WHERE condition) SELECT ...}.
     *
     * @param bytesMax of all answers together
     * @throws IbidException for everything that is wrong with the statement, and {@code query/unsupported} on a device
     */
    public Inquiry ask(String text, Value.Struct arguments, boolean strict, long bytesMax) {
        if (!isServer) {
            throw new IbidException(ErrorCode.QUERY_UNSUPPORTED, "only a server can send remote queries; this peer is a device");
        }
        RemoteQuery query = StatementThread.prepare(
                text, () -> RemoteQuery.prepare(text, database.settings().options(strict)));
        List<PeerKey> asked = new ArrayList<>();
        try (Execution peers = statements.read(query.peers(), arguments, ExecuteOptions.FLEXIBLE)) {
            for (ResultRow row = peers.next(); row != null; row = peers.next()) {
                if (row.value().get("isDittoServer").equals(Value.FALSE)
                        && row.value().get(RemoteQuery.PEER_KEY) instanceof Value.Text(String key)) {
                    asked.add(PeerKey.parse(key));
                }
            }
        }
        long timeoutMs = TimeUnit.SECONDS.toMillis(
                database.parameters().current().get(Catalogue.REMOTE_QUERY_REQUEST_TIMEOUT_SECS));
        Question question = new Question(query.question().text(), strict, arguments);
        return new Inquiry(loop, database.remoteQueries(), asked, question, timeoutMs, bytesMax);
    }
}
