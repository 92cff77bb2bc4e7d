package io.ibid.cluster.node;

import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.cluster.archive.ClusterArchive;
import io.ibid.cluster.control.ControlLog;
import io.ibid.cluster.control.Topics;
import io.ibid.cluster.objects.ClusterObjects;
import io.ibid.cluster.replica.KafkaLog;
import io.ibid.core.error.IbidException;
import org.jspecify.annotations.Nullable;

/**
 * The resources that a server shares with the rest of its cluster: the topics, the control topic's contents, the object store and the archive.
 */
record Connection(
        Topics topics,
        ControlLog log,
        Catalog catalog,
        ClusterObjects objects,
        @Nullable ClusterArchive archive) implements AutoCloseable {

    /** Founds or joins the cluster. Afterwards the main database exists, and each database has a folder. */
    static Connection open(NodeOptions options) {
        Startup startup = new Startup(options);
        while (true) {
            try {
                return attempt(options, startup);
            } catch (IbidException e) {
                startup.retryOrThrow(e);
            }
        }
    }

    private static Connection attempt(NodeOptions options, Startup startup) {
        Topics topics = new Topics(options.kafka(), options.key());
        ControlLog log = null;
        ClusterObjects objects = null;
        try {
            startup.findCluster(topics);
            log = new ControlLog(options.kafka(), options.key(), topics);
            Catalog catalog = new Catalog(topics, log);
            catalog.refresh();
            objects = ClusterObjects.open(
                    options.objectStore(), options.key(), options.kafka(), catalog, startup.isRestart());
            startup.prepareDatabases(topics, catalog, objects);
            return new Connection(topics, log, catalog, objects, archiveOf(options, catalog));
        } catch (RuntimeException e) {
            try (topics;
                    ControlLog openLog = log;
                    ClusterObjects openObjects = objects) {
                throw e;
            }
        }
    }

    private static @Nullable ClusterArchive archiveOf(NodeOptions options, Catalog catalog) {
        ArchiveSettings settings = options.archive();
        String first = catalog.state().databases().getFirst().id();
        return settings == null
                ? null
                : new ClusterArchive(settings, options.database(first), catalog.controlTopicId(), catalog::state);
    }

    KafkaLog openLog(NodeOptions options, String topic) {
        return new KafkaLog(options.kafka(), options.key(), topic, () -> catalog.requireOriginal(topic));
    }

    @Override
    public void close() {
        try (topics;
                log;
                archive) {
            objects.close();
        }
    }
}
