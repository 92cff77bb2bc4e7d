package io.ibid.cluster.objects;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.database.DatabaseCatalog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the databases of a single server, or of a restored backup, into a cluster. They keep their store ids and keys,
 * so devices resume.
 *
 * <p>Each store is copied into a new topic, and the topics are published to the cluster only when all are complete. So
 * no replica ever sees a partial database, and after a failure before that point the folders still belong to a single
 * server. The next start resumes from each {@link JoinProgress}.
 */
public final class Join {
    private static final Logger LOG = LoggerFactory.getLogger(Join.class);

    /** The cluster's list of databases. */
    public interface Cluster {
        /** Returns the topic of the database with this id, ignoring case, or null if there is none. */
        @Nullable
        String topicOf(String databaseId);

        /** Creates an empty topic with a new name, which no database uses yet. */
        String createTopic(String databaseId);

        /** Deletes the topic, if it exists. */
        void deleteTopic(String topic);

        /** Records how often the single server has dropped a database with this id. Idempotent. */
        void inheritDrops(String databaseId, int count);

        /**
         * Creates the database, with its log in the topic and the keys in the folder, which the caller has locked.
         *
         * @return false if the id is in use
         */
        boolean publish(String databaseId, String topic, Path folder, DataCipher cipher);
    }

    private Join() {}

    /**
     * Joins the main database and those that it lists, unless the folder is empty or a replica already. Call it before
     * any replica opens.
     *
     * @throws IbidException {@code io/already-exists} if the cluster has one of the ids
     */
    public static void run(DatabaseOptions main, ClusterObjects objects, Cluster cluster) {
        Path mainFolder = folderOf(main);
        List<JoiningFolder> folders = new ArrayList<>();
        if (ReplicaFolder.isStandalone(mainFolder) || JoinProgress.isIn(mainFolder)) {
            folders.add(new JoiningFolder(main, objects, cluster));
        }
        for (String id : furtherDatabases(main, cluster)) {
            folders.add(new JoiningFolder(main.sibling(id), objects, cluster));
        }
        try {
            join(folders);
        } catch (IbidException e) {
            if (e.code() == ErrorCode.IO_ALREADY_EXISTS || e.code() == ErrorCode.VALIDATION) {
                // Once the main database has joined, the other folders keep their progress files, which are the only
                // record that they must join too.
                boolean hasBegun = !ReplicaFolder.isStandalone(mainFolder);
                folders.stream()
                        .filter(folder -> !hasBegun || folder.isIdTaken())
                        .forEach(folder -> abandon(folder, e));
            }
            throw e;
        }
    }

    private static void join(List<JoiningFolder> folders) {
        requireFreeIds(folders);
        for (JoiningFolder folder : folders) {
            if (!folder.isPublished()) {
                folder.ship();
            }
        }
        requireFreeIds(folders);
        folders.forEach(JoiningFolder::publish);
    }

    private static void requireFreeIds(List<JoiningFolder> folders) {
        for (JoiningFolder folder : folders) {
            if (folder.isIdTaken()) {
                throw folder.idTaken();
            }
        }
    }

    private static void abandon(JoiningFolder folder, IbidException rejection) {
        try {
            folder.abandon();
        } catch (IbidException e) {
            rejection.addSuppressed(e);
        }
    }

    private static Set<String> furtherDatabases(DatabaseOptions main, Cluster cluster) {
        Set<String> listed = ReplicaFolder.isStandalone(folderOf(main)) ? takeOverCatalog(main, cluster) : Set.of();
        Set<String> joining = new LinkedHashSet<>();
        for (Path folder : siblings(folderOf(main))) {
            String id = folder.getFileName().toString();
            if (JoinProgress.isIn(folder) || (listed.contains(id) && ReplicaFolder.isStandalone(folder))) {
                joining.add(id);
            } else if (ReplicaFolder.isStandalone(folder) && cluster.topicOf(id) == null) {
                LOG.warn("{} holds a database that is not in the cluster; it joins with --database {}", folder, id);
            }
        }
        for (String id : listed) {
            if (!joining.contains(id) && cluster.topicOf(id) == null) {
                LOG.warn("The database {} does not join the cluster: {} has no store", id, folderOf(main.sibling(id)));
            }
        }
        return joining;
    }

    /**
     * Passes the single server's counts of dropped databases to the cluster, and returns the databases that the server
     * lists.
     */
    private static Set<String> takeOverCatalog(DatabaseOptions main, Cluster cluster) {
        try (DatabaseDirectory directory = new DatabaseDirectory(main);
                Snapshot snapshot = directory.durable().snapshot()) {
            DatabaseCatalog.dropsIn(snapshot).forEach(cluster::inheritDrops);
            return DatabaseCatalog.listedIn(snapshot);
        }
    }

    private static List<Path> siblings(Path folder) {
        Path data = folder.getParent();
        if (data == null || !Files.isDirectory(data)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(data)) {
            return entries.filter(entry -> !entry.equals(folder)).sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot read " + data + ": " + e, e);
        }
    }

    private static Path folderOf(DatabaseOptions options) {
        return Objects.requireNonNull(options.directory()).toAbsolutePath().normalize();
    }
}
