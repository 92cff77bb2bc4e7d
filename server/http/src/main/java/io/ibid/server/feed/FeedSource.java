package io.ibid.server.feed;

/**
 * Identifies a feed among those that share a sink. Commit numbers compare only within one server.
 *
 * @param server the peer key of the database, which all servers of a cluster share
 * @param feed the feed's name
 */
public record FeedSource(String server, String feed) {
    public static final String SERVER_HEADER = "ibid-server";
    public static final String FEED_HEADER = "ibid-feed";
}
