package io.ibid.core.attachment.store;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.ByteWriter;

/** Computes the id of a blob without storing the blob. Keeps 32 bytes for each chunk. One use, one thread. */
public final class BlobDigest {
    private final TreeHash hash = new TreeHash();
    private final ByteWriter leaves = new ByteWriter();
    private final byte[] chunk = new byte[ChunkLayout.CHUNK_BYTES];
    private int chunkBytes;
    private long length;

    /** Adds the next bytes. */
    public void update(byte[] bytes) {
        for (int at = 0; at < bytes.length; ) {
            int taken = Math.min(bytes.length - at, chunk.length - chunkBytes);
            System.arraycopy(bytes, at, chunk, chunkBytes, taken);
            at += taken;
            chunkBytes += taken;
            if (chunkBytes == chunk.length) {
                endChunk();
            }
        }
        length += bytes.length;
    }

    private void endChunk() {
        leaves.bytes(hash.leaf(chunk, 0, chunkBytes), 0, TreeHash.BYTES);
        chunkBytes = 0;
    }

    /** Returns the id of all bytes that were added. */
    public AttachmentId finish() {
        if (chunkBytes > 0) {
            endChunk();
        }
        return AttachmentId.ofContent(hash.root(leaves.toByteArray()), length);
    }
}
