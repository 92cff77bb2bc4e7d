package io.ibid.server.database;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseDeletion;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.statement.BlockingLocalState;
import io.ibid.server.http.Failure;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The durable list of a server's additional databases, whose folders are beside the main database's. The list is in the
 * main database's local state. It records a creation or a drop before the folder changes, so that the next start
 * completes what a crash interrupted. A folder that is not on the list is never opened or deleted. The caller
 * serializes calls.
 */
public final class DatabaseCatalog {
    private static final String LISTED = "databases";
    private static final String DROPPED = "dropped_databases";
    /**
     * The namespace that counts how often each id, in lower case, was dropped. Entries are never removed, and only the
     * operator adds them.
     */
    private static final String DROPS = "database_drops";

    /** The entry of a database whose folder may not exist yet. */
    private static final Value CREATING = Value.of("creating");

    private static final Value CREATED = Value.of("created");

    private final OpenDatabase main;
    private final BlockingLocalState state;
    private final Map<String, Value> drops;

    DatabaseCatalog(OpenDatabase main) {
        this.main = main;
        this.state = main.localState();
        this.drops = new ConcurrentHashMap<>(state.list(DROPS));
    }

    /** Returns the additional databases that a main database's store lists. */
    public static Set<String> listedIn(Snapshot main) {
        return LocalStateTable.list(main, LISTED).keySet();
    }

    /** Returns the additional databases that a main database's store lists, with how often each id was dropped. */
    public static Map<String, Integer> generationsIn(Snapshot main) {
        Map<String, Integer> drops = dropsIn(main);
        Map<String, Integer> listed = new TreeMap<>();
        listedIn(main).forEach(id -> listed.put(id, drops.getOrDefault(id.toLowerCase(Locale.ROOT), 0)));
        return listed;
    }

    /** Returns how often each id was dropped, according to a main database's store. */
    public static Map<String, Integer> dropsIn(Snapshot main) {
        Map<String, Integer> drops = new TreeMap<>();
        LocalStateTable.list(main, DROPS).forEach((id, count) -> drops.put(id, (int) ((Value.Int) count).value()));
        return drops;
    }

    /**
     * Makes a backup's main database list its other databases. A cluster has its list in the control topic, and a restored
     * server needs one.
     */
    public static void listInBackup(BackupSource main, List<BackupSource> all) {
        list(
                main.checkpoint(),
                all.stream()
                        .map(BackupSource::databaseId)
                        .filter(id -> !id.equals(main.databaseId()))
                        .toList());
    }

    private static void list(StoreCheckpoint main, Collection<String> ids) {
        Map<String, Value> listed = new TreeMap<>();
        ids.forEach(id -> listed.put(id, CREATED));
        main.replaceLocalState(LISTED, listed);
        main.replaceLocalState(DROPPED, Map.of());
    }

    /** Returns the batch that gives a main database's store these further databases and drops; empty if it has them. */
    public static Batch replacing(Snapshot main, Set<String> ids, Map<String, Integer> drops) {
        Batch batch = new Batch();
        if (!listedIn(main).equals(ids) || !dropsIn(main).equals(drops)) {
            StoreCheckpoint store = new StoreCheckpoint(main, main);
            list(store, ids);
            keepDrops(store, drops);
            store.writeReplacements(batch);
        }
        return batch;
    }

    /** Gives a backup's main database a cluster's counts of drops. */
    public static void keepDropsInBackup(BackupSource main, Map<String, Integer> drops) {
        keepDrops(main.checkpoint(), drops);
    }

    private static void keepDrops(StoreCheckpoint main, Map<String, Integer> drops) {
        Map<String, Value> counts = new TreeMap<>();
        drops.forEach((id, count) -> counts.put(id, Value.of(count.longValue())));
        main.replaceLocalState(DROPS, counts);
    }

    Set<String> listed() {
        return state.list(LISTED).keySet();
    }

    /** Returns the dropped databases whose folders have yet to be deleted. */
    Set<String> dropped() {
        return state.list(DROPPED).keySet();
    }

    /**
     * Adds a database to the list.
     *
     * @throws Rejection 409 if its folder's name is already in use
     */
    void add(String id) {
        Path folder = folder(id);
        if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            throw Failure.conflict("cannot create the database " + id + ": " + folder
                            + " exists and does not belong to this server; move it away or choose another id")
                    .rejection();
        }
        state.put(LISTED, id, CREATING);
    }

    /** Opens a listed database. If its folder has disappeared, this fails instead of creating an empty database. */
    OpenDatabase open(String id) {
        boolean isNew = CREATING.equals(state.get(LISTED, id));
        if (!isNew && !DatabaseDirectory.hasStore(folder(id))) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT,
                    "the store in " + folder(id) + " is missing; restore the folder, or drop the database");
        }
        OpenDatabase database = OpenDatabase.open(main.options().sibling(id));
        try {
            if (isNew) {
                state.put(LISTED, id, CREATED);
            }
            return database;
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }

    /** Removes a database from the list. Call {@link #delete} once the database is closed. */
    void drop(String id) {
        String key = id.toLowerCase(Locale.ROOT);
        Value count = Value.of(dropsOf(id) + 1);
        state.update(new LocalState.Update()
                .remove(LISTED, id)
                .put(DROPPED, id, Value.TRUE)
                .put(DROPS, key, count));
        drops.put(key, count);
    }

    /** Returns how often this id was dropped. Any thread may call it. */
    int dropsOf(String id) {
        return drops.get(id.toLowerCase(Locale.ROOT)) instanceof Value.Int(long count) ? (int) count : 0;
    }

    /**
     * Deletes a dropped database's folder. A failed deletion is not retried at a later start, when the folder might
     * hold something else.
     */
    void delete(String id) {
        try {
            DatabaseDeletion.delete(folder(id), id);
        } catch (IbidException e) {
            throw new IbidException(
                    e.code(),
                    "the database " + id + " was dropped, but its folder must be deleted by hand: " + e.getMessage(),
                    e);
        } finally {
            state.remove(DROPPED, id);
        }
    }

    private Path folder(String id) {
        return main.directory().resolveSibling(id);
    }
}
