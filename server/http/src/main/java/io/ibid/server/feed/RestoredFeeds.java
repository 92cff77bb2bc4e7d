package io.ibid.server.feed;

import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.server.backup.RestoreHold;
import java.time.Instant;
import java.util.List;

/** Holds the feeds and connectors that a restore brings back, because they act on systems that were not restored. */
public final class RestoredFeeds {
    private RestoredFeeds() {}

    /** Begins the hold, and returns a note for each feed and connector. */
    public static List<String> hold(String databaseId, StoreCheckpoint store, Instant now) {
        List<String> notes =
                store.feeds().stream().map(feed -> note(databaseId, feed)).toList();
        RestoreHold.holdDestinations(store, now, /* hasFeeds= */ !notes.isEmpty());
        return notes;
    }

    private static String note(String databaseId, FeedDefinition feed) {
        if (!feed.source().isOfConnector()) {
            return "holds the feed " + feed.name() + " until you run " + RestoreHold.RELEASE;
        }
        String name = feed.name().substring(Connectors.PREFIX.length());
        return "holds the connector " + name + " until you run " + RestoreHold.RELEASE
                + ". It then halts until you run ibid connectors resync " + name + " --keep postgres --database "
                + databaseId;
    }
}
