package io.ibid.server.feed;

import io.ibid.core.store.Checkpoint;
import java.util.List;

/** Names the connectors that a restore brings back. PostgreSQL has continued without them, so each needs a resync. */
public final class RestoredConnectors {
    private RestoredConnectors() {}

    /** Returns a sentence with the command for each connector of a restored store. */
    public static List<String> notes(String databaseId, Checkpoint store) {
        return store.feeds().stream()
                .filter(feed -> feed.source().isOfConnector())
                .map(feed -> feed.name().substring(Connectors.PREFIX.length()))
                .map(name -> "the connector " + name
                        + " halts until you resync it. Once this folder has replaced the old server, run: ibid connectors resync "
                        + name + " --keep postgres --database " + databaseId)
                .toList();
    }
}
