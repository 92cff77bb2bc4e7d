package io.ibid.core.store.image;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.value.Value;

/**
 * The entries of the local state by which a server holds the feeds and the upstream link of a folder that was copied by hand. The hold begins
 * in the batch that replaces the location marker, because only that opening sees the sign. Stateless.
 */
public final class CopyHold {
    public static final String NAMESPACE = "destinations";

    /** Present once a server has run on the folder that can release a hold. */
    public static final String ENABLED = "holds_copies";

    /** When the copy was first opened, in milliseconds since 1970. */
    public static final String SINCE_MS = "copied_at";

    /**
     * When the folder was restored or copied, in milliseconds since 1970. It holds a server only while that has an
     * upstream, of which a folder shows no sign.
     */
    public static final String UPSTREAM_SINCE_MS = "upstream_held_at";

    private CopyHold() {}

    public static void begin(Snapshot copy, Batch batch, long nowMs) {
        if (LocalStateTable.get(copy, NAMESPACE, ENABLED) == null) {
            return;
        }
        long commit = Metadata.head(copy).commit();
        LocalStateTable.put(NAMESPACE, UPSTREAM_SINCE_MS, Value.of(nowMs)).writeTo(batch, commit);
        if (!FeedSet.load(copy).definitions().isEmpty()) {
            LocalStateTable.put(NAMESPACE, SINCE_MS, Value.of(nowMs)).writeTo(batch, commit);
        }
    }
}
