package io.ibid.peer.runtime.support;

import static io.ibid.core.settings.SyncScopes.SUPPORT_BUNDLES;
import static io.ibid.core.store.record.DocumentKey.SMALL_PEER_INFO;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.statement.Statements;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.TransactionOptions;
import io.ibid.runtime.statement.TransactionScope;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores the requests for support bundles as documents of a collection that never syncs. Such a document protects its
 * archive from the garbage collection of attachments, and lets the request rate be counted across restarts.
 */
final class BundleTable {
    private static final String SELECT = "SELECT * FROM " + SUPPORT_BUNDLES + " ORDER BY _id";
    private static final String INSERT =
            "INSERT INTO " + SUPPORT_BUNDLES + " DOCUMENTS ({'_id': :number, 'created_ms': :created, 'file': :file})";
    private static final String DROP_FILE = "UPDATE " + SUPPORT_BUNDLES + " UNSET file WHERE _id = :number";
    private static final String DELETE = "DELETE FROM " + SUPPORT_BUNDLES + " WHERE _id = :number";
    private static final String UPLOAD =
            "UPDATE " + SMALL_PEER_INFO + " SET support_bundle = :file WHERE _id = :device";

    private final Statements statements;
    private final String peerKey;

    /**
     * One request.
     *
     * @param number orders the requests, whatever the clock did
     * @param file the token of the archive; MISSING once the retention limit has dropped it
     */
    record Entry(long number, Instant createdAt, Value file) {
        boolean hasFile() {
            return !file.equals(Value.MISSING);
        }
    }

    BundleTable(Statements statements, String peerKey) {
        this.statements = statements;
        this.peerKey = peerKey;
    }

    /** Returns the entries, oldest first. */
    List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        try (Execution rows = statements.read(
                statements.prepare(SELECT, ExecuteOptions.FLEXIBLE), Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            for (ResultRow row : rows.rest()) {
                Value.Struct document = row.value();
                if (document.get("_id") instanceof Value.Int(long number)
                        && document.get("created_ms") instanceof Value.Int(long createdMs)) {
                    entries.add(new Entry(number, Instant.ofEpochMilli(createdMs), document.get("file")));
                }
            }
        }
        return entries;
    }

    /**
     * Adds an entry and prunes older ones, in one commit.
     *
     * @param uploads whether the token is also put into the device's small peer info, so that its server fetches the
     *     archive
     * @param dropped the entries that lose their archive
     * @param deleted the entries that are deleted entirely
     */
    void add(Entry entry, boolean uploads, List<Entry> dropped, List<Entry> deleted) {
        statements.transaction(new TransactionOptions(false, "support bundle"), scope -> {
            execute(scope, INSERT, entry);
            if (uploads) {
                execute(scope, UPLOAD, entry);
            }
            dropped.forEach(old -> execute(scope, DROP_FILE, old));
            deleted.forEach(old -> execute(scope, DELETE, old));
            return entry;
        });
    }

    private void execute(TransactionScope scope, String statement, Entry entry) {
        Value.Struct arguments = Value.Struct.builder()
                .put("number", Value.of(entry.number()))
                .put("created", Value.of(entry.createdAt().toEpochMilli()))
                .put("file", entry.file())
                .put("device", Value.of(peerKey))
                .build();
        scope.execute(statement, arguments, ExecuteOptions.FLEXIBLE).close();
    }
}
