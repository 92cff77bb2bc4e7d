package io.ibid.server.feed;

import io.ibid.core.store.Checkpoint;
import io.ibid.core.store.image.FeedDefinition;
import java.util.List;

/** Names the feeds and connectors that a restore brings back, because they act on systems that were not restored. */
public final class RestoredFeeds {
    private RestoredFeeds() {}

    /** Returns a note for each of them. */
    public static List<String> notes(String databaseId, Checkpoint store) {
        return store.feeds().stream().map(feed -> note(databaseId, feed)).toList();
    }

    private static String note(String databaseId, FeedDefinition feed) {
        if (!feed.source().isOfConnector()) {
            return "the feed " + feed.name() + " of database " + databaseId
                    + " resumes when this folder is served. If the folder is a test copy, keep it from reaching the sink";
        }
        String name = feed.name().substring(Connectors.PREFIX.length());
        return "the connector " + name
                + " halts until you resync it. Once this folder has replaced the old server, run: ibid connectors resync "
                + name + " --keep postgres --database " + databaseId;
    }
}
