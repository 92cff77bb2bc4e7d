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
 * An app of a mesh. Each time it opens its folder it listens on another port, and says anew what it wants, what it
 * keeps to itself and whom it calls. One thread.
 */
final class MeshMember {
    /** Everybody keeps this collection to himself. */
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
     * @param prefix what the ids of the documents begin with that it deals with
     * @param isSubscriber whether it wants them from others too; else nobody else writes them
     * @param remotePeers whom it calls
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

    /** Calls its remote peers where they are to be found now; whom it does not call any more, it hangs up on. */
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

    /** Hangs up on all that it has called, or calls them again. */
    void silence(boolean isSilentNow) {
        isSilent = isSilentNow;
        call();
    }

    boolean isSilent() {
        return isSilent;
    }

    /** Keeps to itself what it writes from now on, or shares that too. */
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
