package io.ibid.server.admin;

import io.ibid.core.store.Checkpoint;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.server.auth.DeviceCredentials;
import io.ibid.server.database.DatabaseConfiguration;
import io.ibid.server.feed.SinkTypes;
import java.util.Map;

/** The single list of the operator's secrets in a database, which an administrator's backup must not contain. */
final class OperatorSecrets {
    private OperatorSecrets() {}

    static void withholdFrom(BackupSource source, SinkTypes sinks) {
        source.keepOnlyOwnKeys(); // not the operator key's hash, nor a regional server's login at its upstream
        Checkpoint store = source.checkpoint();
        store.replaceLocalState(DatabaseConfiguration.NAMESPACE, Map.of());
        DeviceCredentials.withholdDevelopmentToken(store);
        store.replaceFeeds(feed -> feed.withSink(sinks.withoutOperatorSecrets(feed.sink())));
    }
}
