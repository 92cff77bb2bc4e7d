package io.ibid.server.audit;

import static io.ibid.server.threshold.OperationsThreshold.AUDIT_DROPPED_LOGS;

import io.ibid.core.value.Value;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.database.Databases;
import io.ibid.server.routing.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files of a server's audit log, in {@code ditto_logs} of its main database. The operator's entries are directly in
 * that folder, and those of all other credentials in {@code audit/ID.GENERATION/}, one folder for each database. Each
 * folder has a file for each {@link Kind}. Thread-safe.
 */
final class AuditFolder {
    /**
     * The field that distinguishes the entries of a database from those of earlier databases with its id. Entries from
     * before 0.3.0 lack it.
     */
    static final String GENERATION = "generation";

    /** The file in a restored database's {@code ditto_logs} with the entries from its backup, newest first. */
    static final String RESTORED = BackupSource.RESTORED_AUDIT_LOG;

    /**
     * The rotated files of releases before 0.3.0, in which all databases shared the operator's files, and a full file
     * was renamed.
     */
    private static final List<String> RENAMED = List.of("audit.1.jsonl", "audit-refused.1.jsonl");

    private static final Pattern DATABASE_FOLDER = Pattern.compile("(.+)\\.([0-9]{1,9})");

    /** The kinds of entries. In a full file, entries displace only others of the same kind. */
    enum Kind {
        /** Changes of keys, feeds, databases, settings and the like. */
        ACT("audit.jsonl"),
        /** Actions that programs repeat often, and failed actions. */
        ROUTINE("audit-routine.jsonl"),
        /** Rejected requests, which need no valid credential to cause. */
        REFUSAL("audit-refused.jsonl");

        private final String fileName;

        Kind(String fileName) {
            this.fileName = fileName;
        }
    }

    private final DatabaseOptions main;
    private final DataCipher cipher;
    private final Path root;
    private final Databases databases;
    private final Map<Path, AuditFile> files = new ConcurrentHashMap<>();

    AuditFolder(DatabaseOptions main, Databases databases) {
        this.main = main;
        this.cipher = DatabaseDirectory.cipherOf(main);
        this.root = Objects.requireNonNull(main.directory()).resolve(LogRouter.FOLDER);
        this.databases = databases;
    }

    AuditFile fileOf(Actor actor, Kind kind) {
        Path folder = actor.principal().role() == Role.OPERATOR ? root : folderOf(actor.database(), actor.generation());
        return files.computeIfAbsent(folder.resolve(kind.fileName), path -> new AuditFile(path, cipher));
    }

    private Path folderOf(String databaseId, int generation) {
        return root.resolve("audit").resolve(databaseId.toLowerCase(Locale.ROOT) + "." + generation);
    }

    private List<Path> databaseFolders() throws IOException {
        if (!Files.isDirectory(root.resolve("audit"))) {
            return List.of();
        }
        try (Stream<Path> folders = Files.list(root.resolve("audit"))) {
            return folders.toList();
        }
    }

    /** Deletes the logs of dropped databases, except for the most recent ones. */
    synchronized void deleteOldLogs() throws IOException {
        List<Path> dropped = new ArrayList<>();
        for (Path folder : databaseFolders()) {
            Matcher name = DATABASE_FOLDER.matcher(String.valueOf(folder.getFileName()));
            if (name.matches() && Integer.parseInt(name.group(2)) < databases.dropsOf(name.group(1))) {
                dropped.add(folder);
            }
        }
        dropped.sort(Comparator.comparingLong(AuditFolder::lastWrittenMs));
        while (AUDIT_DROPPED_LOGS.isExceededBy(dropped.size())) {
            Path oldest = dropped.removeFirst();
            FileTree.discard(oldest);
            files.keySet().removeIf(file -> file.startsWith(oldest));
        }
    }

    private static long lastWrittenMs(Path folder) {
        return Stream.of(Kind.values())
                .mapToLong(kind -> folder.resolve(kind.fileName).toFile().lastModified())
                .max()
                .orElseThrow();
    }

    /** Adds the entries of all databases, dropped ones too. */
    void readAll(AuditPage page) throws IOException {
        readRoot(page, entry -> true);
        for (Path folder : databaseFolders()) {
            read(page, folder, entry -> true);
        }
        for (String id : databases.ids()) {
            readRestored(page, id);
        }
    }

    /** Adds the entries of one database, and none of an earlier one with its id. */
    void read(AuditPage page, String databaseId) throws IOException {
        int generation = databases.dropsOf(databaseId);
        long droppedAt = lastDrop(databaseId);
        read(page, folderOf(databaseId, generation), entry -> true);
        readRestored(page, databaseId);
        readRoot(
                page,
                entry -> entry.get("database").equals(Value.of(databaseId))
                        && (entry.get(GENERATION) instanceof Value.Int(long written)
                                ? written == generation
                                : generation == 0 && idOf(entry) > droppedAt));
    }

    /**
     * Returns the id of the entry that records the database's last drop, or 0. Before 0.3.0 a single server did not
     * count drops, but it did audit them.
     */
    private long lastDrop(String databaseId) throws IOException {
        if (databaseId.equals(databases.mainId())) {
            return 0;
        }
        AuditPage drop = new AuditPage(1, Long.MAX_VALUE);
        for (String name : List.of(Kind.ACT.fileName, RENAMED.getFirst())) {
            drop.addFromEnd(
                    root.resolve(name),
                    cipher,
                    entry -> entry.get("action").equals(Value.of("database.drop"))
                            && entry.get("details") instanceof Value.Struct details
                            && details.get("id") instanceof Value.Text(String id)
                            && id.equalsIgnoreCase(databaseId));
        }
        return drop.entries().isEmpty() ? 0 : idOf(drop.entries().getFirst());
    }

    static long idOf(Value entry) {
        return entry instanceof Value.Struct fields && fields.get("id") instanceof Value.Int(long id) ? id : 0;
    }

    private void readRoot(AuditPage page, Predicate<Value.Struct> filter) throws IOException {
        read(page, root, filter);
        for (String name : RENAMED) {
            page.addFromEnd(root.resolve(name), cipher, filter);
        }
    }

    private void read(AuditPage page, Path folder, Predicate<Value.Struct> filter) throws IOException {
        for (Kind kind : Kind.values()) {
            page.addFromEnd(folder.resolve(kind.fileName), cipher, filter);
        }
    }

    private void readRestored(AuditPage page, String databaseId) throws IOException {
        DatabaseOptions database = databaseId.equals(databases.mainId()) ? main : main.sibling(databaseId);
        Path file = Objects.requireNonNull(database.directory())
                .resolve(LogRouter.FOLDER)
                .resolve(RESTORED);
        if (Files.isRegularFile(file)) {
            page.addFromStart(file, DatabaseDirectory.cipherOf(database));
        }
    }
}
