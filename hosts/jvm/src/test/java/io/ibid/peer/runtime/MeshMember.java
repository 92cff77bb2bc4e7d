package io.ibid.peer.runtime;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An app in a mesh. Each time it opens its folder, it listens on another port, and sets its subscriptions, its sync
 * scopes and its remote peers again. Confined to one thread.
 */
final class MeshMember {
    /** A collection that no peer shares. */
    static final String DIARY = "diary";

    private static final List<String> LISTEN = List.of("127.0.0.1:0");

    private final String name;
    private final Path folder;
    private final String prefix;
    private final boolean isSubscriber;
    private final List<MeshMember> remotePeers;
    private boolean isSilent;
    private boolean isSecretive;
    private @Nullable OpenDatabase database;

    /**
     * @param prefix the prefix of the ids of the documents that this member uses
     * @param isSubscriber whether it subscribes to those documents; if not, no other peer writes them
     * @param remotePeers the members that it dials
     */
    MeshMember(String name, Path folder, String prefix, boolean isSubscriber, List<MeshMember> remotePeers) {
        this.name = name;
        this.folder = folder;
        this.prefix = prefix;
        this.isSubscriber = isSubscriber;
        this.remotePeers = remotePeers;
    }

    String prefix() {
        return prefix;
    }

    boolean isSubscriber() {
        return isSubscriber;
    }

    void open() {
        database = OpenDatabase.open(DatabaseOptions.peer(folder, "mesh"));
        restrict();
        subscribe(DIARY);
        if (isSubscriber) {
            subscribe(prefix.isEmpty() ? "c" : "c WHERE _id LIKE '" + prefix + "%'");
        }
        database().sync().start(LISTEN, addresses());
    }

    private void subscribe(String documents) {
        database().subscribe("SELECT * FROM " + documents, Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
    }

    boolean isOpen() {
        return database != null;
    }

    void close() {
        if (database != null) {
            database.close();
            database = null;
        }
    }

    /** Dials the remote peers at their current addresses, and disconnects from those that it no longer dials. */
    void call() {
        if (database != null) {
            database.sync().change(LISTEN, addresses(), failure -> {
                throw failure;
            });
        }
    }

    private List<String> addresses() {
        return remotePeers.stream()
                .filter(remote -> !isSilent && remote.isOpen())
                .map(remote -> remote.database().sync().listening().getFirst())
                .toList();
    }

    /** Disconnects from all peers that this member has dialled, or dials them again. */
    void silence(boolean isSilentNow) {
        isSilent = isSilentNow;
        call();
    }

    boolean isSilent() {
        return isSilent;
    }

    /** Withholds this member's writes from now on, or shares them again. */
    void keep(boolean isSecretiveNow) {
        isSecretive = isSecretiveNow;
        restrict();
    }

    boolean isSecretive() {
        return isSecretive;
    }

    private void restrict() {
        execute("ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = {" + DIARY + ": 'LocalPeerOnly'"
                + (isSecretive ? ", c: 'LocalPeerOnly'}" : "}"));
    }

    void execute(String statement) {
        database()
                .execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                .close();
    }

    List<String> rows(String query) {
        try (Execution execution = database().execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.rest().stream().map(row -> Json.write(row.value())).toList();
        }
    }

    private OpenDatabase database() {
        if (database == null) {
            throw new IllegalStateException(name + " is closed");
        }
        return database;
    }

    @Override
    public String toString() {
        return name;
    }
}
