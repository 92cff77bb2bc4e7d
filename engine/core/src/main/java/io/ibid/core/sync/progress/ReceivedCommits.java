package io.ibid.core.sync.progress;

import java.util.ArrayList;
import java.util.List;

/**
 * Which of our commits a remote peer had when. Both directions of a session catch up at once, so the peer may
 * acknowledge a commit before it sends the writes that it has made without it. Immutable.
 *
 * @param starts the latest sessions; their times and their commits ascend
 * @param newest the newest commit that the peer has now
 */
public record ReceivedCommits(List<Start> starts, long newest) {
    public static final ReceivedCommits NONE = new ReceivedCommits(List.of(), 0);

    private static final int STARTS_MAX = 8;

    /** The peer had no later commit until this time of its own clock. */
    public record Start(long remoteMs, long commit) {}

    public ReceivedCommits upTo(long commit) {
        return commit > newest ? new ReceivedCommits(starts, commit) : this;
    }

    /** Adds a session that begins with the newest commit. */
    public ReceivedCommits startingAt(long remoteMs) {
        List<Start> kept = new ArrayList<>(starts);
        // A later time is that of a clock which has been set back since.
        kept.removeIf(start -> start.commit == newest || start.remoteMs > remoteMs);
        kept.add(new Start(remoteMs, newest));
        return new ReceivedCommits(
                List.copyOf(kept.subList(Math.max(0, kept.size() - STARTS_MAX), kept.size())), newest);
    }

    /** Returns the newest commit that the peer may have had at a time of its own clock. */
    public long at(long remoteMs) {
        for (Start start : starts) {
            if (remoteMs <= start.remoteMs) {
                return start.commit;
            }
        }
        return newest;
    }
}
