package io.ibid.cluster.node;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.cluster.objects.ObjectStoreSettings;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The options with which a server of a cluster is started.
 *
 * @param main the database of requests that name none. The other databases get folders beside its folder
 * @param name the name that operators and devices see for this server
 * @param mayFoundBesideOthers whether this server may found its cluster on brokers that already hold another
 */
public record NodeOptions(
        KafkaSettings kafka,
        ClusterKey key,
        DatabaseOptions main,
        String name,
        ObjectStoreSettings objectStore,
        Upstream upstream,
        @Nullable ArchiveSettings archive,
        boolean mayFoundBesideOthers) {
    /** Creates the options of a server without an archive, whose brokers may hold other clusters. */
    public NodeOptions(
            KafkaSettings kafka,
            ClusterKey key,
            DatabaseOptions main,
            String name,
            ObjectStoreSettings objectStore,
            Upstream upstream) {
        this(kafka, key, main, name, objectStore, upstream, null, /* mayFoundBesideOthers= */ true);
    }

    /**
     * The upstream servers with which a regional server's main database syncs, through its leader.
     *
     * @param setUp runs at the start of each term, before any statement
     */
    public record Upstream(List<String> addresses, Consumer<OpenDatabase> setUp) {
        public static final Upstream NONE = new Upstream(List.of(), database -> {});
    }

    DatabaseOptions database(String id) {
        return id.equals(main.databaseId()) ? main : main.sibling(id);
    }

    Path folder(String id) {
        return dataFolder().resolve(id);
    }

    Path dataFolder() {
        Path folder = Objects.requireNonNull(main.directory(), "a replica needs a folder");
        return Objects.requireNonNull(folder.toAbsolutePath().normalize().getParent());
    }
}
