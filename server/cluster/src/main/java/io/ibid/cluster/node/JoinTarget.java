package io.ibid.cluster.node;

import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.control.ControlState;
import io.ibid.cluster.control.Topics;
import io.ibid.cluster.objects.Join;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.auth.ApiKey;
import io.ibid.server.auth.ApiKeyFile;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives {@link Join} access to the cluster, when a single server joins with its data. */
record JoinTarget(Topics topics, Catalog catalog) implements Join.Cluster {
    private static final Logger LOG = LoggerFactory.getLogger(JoinTarget.class);

    @Override
    public @Nullable String topicOf(String databaseId) {
        Create database = catalog.state().database(databaseId);
        return database == null ? null : database.topic();
    }

    @Override
    public String createTopic(String databaseId) {
        return catalog.createTopic(databaseId);
    }

    @Override
    public void deleteTopic(String topic) {
        topics.delete(List.of(topic));
    }

    @Override
    public void inheritDrops(String databaseId, int count) {
        catalog.propose(ControlState.INHERITED_DROPS + databaseId, String.valueOf(count));
    }

    /** Publishes the operator key before the database, so that a crash in between cannot lose the key. */
    @Override
    public boolean publish(String databaseId, String topic, Path folder, DataCipher cipher) {
        ApiKey saved = new ApiKeyFile(folder, cipher).read();
        if (saved != null && !catalog.proposeOperatorKey(saved)) {
            LOG.warn(
                    "The cluster has an operator key, so the one that was generated for {} is no longer valid", folder);
        }
        return catalog.publish(new Create(databaseId, topic, ReplicaFolder.keyFiles(folder, databaseId, cipher)));
    }
}
