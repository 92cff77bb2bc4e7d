package io.ibid.runtime.statement;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.DocumentAccess;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * Limits the remote query of a small peer to the collections that sync would send to that peer, and to the state of
 * sync. Logs and the history of statements are left out, because they can quote any document.
 */
record SmallPeerAccess(SyncScopes scopes) implements DocumentAccess {
    private static final List<String> SYSTEM_NAMES = AccessRules.systemCollectionsOfSmallPeers();

    /**
     * Returns the statement as a small peer may run it.
     *
     * @throws IbidException {@code query/permission-denied} if it needs more, so that no empty result passes for an
     *     empty collection
     */
    Statement restrict(Statement statement) {
        if (statement.innerKind() != StatementKind.SELECT) {
            throw denied("run " + statement.innerKind().text());
        }
        for (String collection : statement.collections()) {
            if (!mayReadAll(collection)) {
                throw denied("read " + collection + ", which this device does not sync to small peers");
            }
        }
        for (String name : statement.systemCollections()) {
            if (!SYSTEM_NAMES.contains(name)) {
                throw denied("read system:" + name);
            }
        }
        return statement.restrictedTo(this);
    }

    private static IbidException denied(String action) {
        return new IbidException(
                ErrorCode.PERMISSION_DENIED,
                "only the remote query of a verified server may " + action
                        + "; to allow it for other requesters, set remote_query_trust_peers on this device");
    }

    @Override
    public boolean mayReadAll(String collection) {
        return !collection.equals(DocumentKey.SMALL_PEER_INFO)
                && scopes.of(collection).admits(false);
    }

    @Override
    public boolean mayReadSome(String collection) {
        return mayReadAll(collection);
    }

    @Override
    public boolean mayRead(String collection, DocumentId id) {
        return mayReadAll(collection);
    }

    @Override
    public boolean readsEverything() {
        return false;
    }

    @Override
    public boolean mayWrite(String collection, DocumentId id) {
        return false;
    }

    @Override
    public List<String> systemNames() {
        return SYSTEM_NAMES;
    }

    /** Hides the excerpt of the log, the sizes of withheld collections, and the permissions of other peers. */
    @Override
    public boolean mayReadSystemRow(String name, Value.Struct row) {
        return switch (name) {
            case "system_info" -> !row.get("key").equals(Value.of("recent_errors"));
            case "collection_sizes" ->
                row.get("_id") instanceof Value.Text(String collection) && mayReadAll(collection);
            case "peer_access" -> row.get("is_local").equals(Value.TRUE);
            default -> true;
        };
    }
}
