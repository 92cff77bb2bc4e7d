package io.ibid.core.attachment.store;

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
public final class Inventory {

    public final Env env;
    public final BlobTable table;
    public final DamagedBlobs damaged;
    private final Supplier<Published> published;

    private final LinkedHashMap<AttachmentId, byte[]> nodesById = new LinkedHashMap<>();

    public Inventory(Env env, BlobTable table, Supplier<Published> published) {
        this.env = env;
        this.table = table;
        this.damaged = new DamagedBlobs(env.timers(), table);
        this.published = published;
    }

    public Blobs blobs() {
        return env.blobs();
    }

    /**
     * Returns the executor that makes a blob of this length durable. A small blob has no file, and must not wait behind
     * those that have one.
     */
    public Offload finisher(long length) {
        return length > BlobTable.CONTENT_BYTES_MAX ? env.transfers() : env.offload();
    }

    /** Returns the blob, or null if it is incomplete or known to be damaged. */
    @Nullable
    public Blob blob(AttachmentId id) {
        BlobTable.Head head = table.head(id);
        return head == null || !head.isWhole() || isDamaged(id)
                ? null
                : new Blob(table, env.blobs(), id, head, damaged);
    }

    /** Any thread. */
    public boolean isDamaged(AttachmentId id) {
        return damaged.ids().contains(id);
    }

    public boolean isReferenced(AttachmentId id) {
        try (Published now = published.get()) {
            return now.isReferenced(id);
        }
    }

    /** Any thread. See {@link Published#referenced}. */
    public List<AttachmentId> referenced(@Nullable AttachmentId after, int max) {
        try (Published now = published.get()) {
            return now.referenced(after, max);
        }
    }

    /** Returns the cached root hashes of a complete blob's pages, or null. */
    public byte @Nullable [] nodes(AttachmentId id) {
        return nodesById.get(id);
    }

    public void keepNodes(AttachmentId id, byte[] nodes) {
        if (!nodesById.containsKey(id) && ChannelThreshold.ATTACHMENT_CACHED_TREES.isReachedBy(nodesById.size())) {
            nodesById.pollFirstEntry();
        }
        nodesById.put(id, nodes);
    }

    /** Computes the root hashes of a blob's pages. Blocks, so it must run off the loop. */
    public byte[] computeNodes(AttachmentId id, ChunkLayout layout) {
        TreeHash hash = new TreeHash();
        byte[] nodes = new byte[layout.pages() * TreeHash.BYTES];
        for (int page = 0; page < layout.pages(); page++) {
            byte[] leaves = table.leaves(id, page);
            if (leaves != null) {
                System.arraycopy(hash.root(leaves), 0, nodes, page * TreeHash.BYTES, TreeHash.BYTES);
            }
        }
        return nodes;
    }
}
