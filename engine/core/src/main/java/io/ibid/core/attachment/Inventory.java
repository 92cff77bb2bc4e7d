package io.ibid.core.attachment;

import io.ibid.core.env.Blobs;
import io.ibid.core.env.Env;
import io.ibid.core.env.Offload;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Looks up the blobs that are here. Loop only, unless a method says otherwise. */
final class Inventory {

    final Env env;
    final BlobTable table;
    final DamagedContents damaged;
    private final Supplier<Published> published;

    private final LinkedHashMap<AttachmentId, byte[]> nodesById = new LinkedHashMap<>();

    Inventory(Env env, BlobTable table, Supplier<Published> published) {
        this.env = env;
        this.table = table;
        this.damaged = new DamagedContents(env.timers(), table);
        this.published = published;
    }

    Blobs blobs() {
        return env.blobs();
    }

    /**
     * Returns the executor that makes a blob of this length durable. A small blob has no file, and must not wait behind
     * those that have one.
     */
    Offload finisher(long length) {
        return length > BlobTable.CONTENT_BYTES_MAX ? env.transfers() : env.offload();
    }

    /** Returns the blob, or null if it is incomplete or known to be damaged. */
    @Nullable
    Content content(AttachmentId id) {
        BlobTable.Head head = table.head(id);
        return head == null || !head.isWhole() || isDamaged(id)
                ? null
                : new Content(table, env.blobs(), id, head, damaged);
    }

    /** Any thread. */
    boolean isDamaged(AttachmentId id) {
        return damaged.ids().contains(id);
    }

    boolean isReferenced(AttachmentId id) {
        try (Published now = published.get()) {
            return now.isReferenced(id);
        }
    }

    /** Any thread. See {@link Published#referenced}. */
    List<AttachmentId> referenced(@Nullable AttachmentId after, int max) {
        try (Published now = published.get()) {
            return now.referenced(after, max);
        }
    }

    /** Returns the cached root hashes of a complete blob's pages, or null. */
    byte @Nullable [] nodes(AttachmentId id) {
        return nodesById.get(id);
    }

    void keepNodes(AttachmentId id, byte[] nodes) {
        if (!nodesById.containsKey(id) && ChannelThreshold.ATTACHMENT_CACHED_TREES.isReachedBy(nodesById.size())) {
            nodesById.pollFirstEntry();
        }
        nodesById.put(id, nodes);
    }

    /** Computes the root hashes of a blob's pages. Blocks, so it must run off the loop. */
    byte[] workOutNodes(AttachmentId id, Shape shape) {
        TreeHash hash = new TreeHash();
        byte[] nodes = new byte[shape.pages() * TreeHash.BYTES];
        for (int page = 0; page < shape.pages(); page++) {
            byte[] leaves = table.leaves(id, page);
            if (leaves != null) {
                System.arraycopy(hash.root(leaves), 0, nodes, page * TreeHash.BYTES, TreeHash.BYTES);
            }
        }
        return nodes;
    }
}
