package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.store.ChunkLayout;
import io.ibid.core.attachment.store.Leaves;
import io.ibid.core.attachment.store.TreeHash;
import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.AttachmentId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the chunks of one fetch: in a file, or in memory if the blob is small. Workers read and write the bytes,
 * several at once but only one for each chunk. The record of the present chunks and hashes is confined to the loop.
 */
final class PartialDownload implements AutoCloseable {
    final ChunkLayout layout;
    final Leaves leaves;
    /** The chunks that are verified and written. Other classes must not change the set. */
    final BitSet present = new BitSet();

    private int chunksPresent;

    private final AttachmentId id;
    private final byte[] root;
    private final Blobs.@Nullable Partial file;
    private final byte[] memory;

    /** The pages of hashes that a checkpoint has stored, or has tried to store. */
    private final BitSet savedPages = new BitSet();

    private PartialDownload(AttachmentId id, long length, byte[] root, Blobs.@Nullable Partial file) {
        this.id = id;
        this.layout = new ChunkLayout(length);
        this.leaves = new Leaves(layout);
        this.root = root;
        this.file = file;
        this.memory = new byte[file == null ? (int) length : 0];
    }

    /** Resumes an earlier download of the blob, or begins a new one. Blocks. */
    static PartialDownload open(BlobTable table, Blobs blobs, AttachmentId id, long length, byte[] root) {
        BlobTable.Head head = new BlobTable.Head(length, root, false);
        PartialDownload download =
                new PartialDownload(id, length, root, head.isFile() ? blobs.partial(id.toString()) : null);
        try {
            download.resume(table);
        } catch (RuntimeException failure) {
            download.close();
            throw failure;
        }
        return download;
    }

    /**
     * Keeps the saved chunks that match their hashes. The file may have been lost, truncated or damaged since the
     * checkpoint.
     */
    private void resume(BlobTable table) {
        byte[] bits = table.present(id);
        byte[] small = file == null && bits != null ? table.content(id) : memory;
        if (bits == null || small == null || small.length != memory.length) {
            return;
        }
        System.arraycopy(small, 0, memory, 0, memory.length);
        for (int page = 0; page < layout.pages(); page++) {
            byte[] hashes = table.leaves(id, page);
            if (hashes != null && hashes.length == layout.leaves(page) * TreeHash.BYTES) {
                leaves.put(page, hashes);
                savedPages.set(page);
            }
        }
        long length = file == null ? memory.length : file.length();
        BitSet saved = BitSet.valueOf(bits);
        TreeHash hash = new TreeHash();
        byte[] buffer = new byte[ChunkLayout.CHUNK_BYTES];
        for (int chunk = saved.nextSetBit(0);
                chunk >= 0 && chunk < layout.chunks();
                chunk = saved.nextSetBit(chunk + 1)) {
            if (leaves.has(ChunkLayout.page(chunk))
                    && ChunkLayout.offset(chunk) + layout.chunkBytes(chunk) <= length
                    && isIntact(hash, chunk, buffer)) {
                arrived(chunk);
            }
        }
    }

    private boolean isIntact(TreeHash hash, int chunk, byte[] buffer) {
        try {
            read(chunk, buffer);
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            return false; // an encrypted file finds the damage before the hash does
        }
        int chunkBytes = layout.chunkBytes(chunk);
        return leaves.isChunk(hash, chunk, buffer, buffer.length - chunkBytes, chunkBytes);
    }

    byte[] root() {
        return root;
    }

    /** Records that a chunk is verified and written. */
    void arrived(int chunk) {
        if (!leaves.has(ChunkLayout.page(chunk))) {
            throw new AssertionError("chunk " + chunk + " of " + id + " cannot be verified without its hash");
        }
        if (present.get(chunk)) {
            throw new AssertionError("chunk " + chunk + " of " + id + " was written twice");
        }
        present.set(chunk);
        chunksPresent++;
    }

    boolean isComplete() {
        return chunksPresent == layout.chunks();
    }

    long bytesPresent() {
        int last = layout.chunks() - 1;
        return chunksPresent == 0
                ? 0
                : (long) chunksPresent * ChunkLayout.CHUNK_BYTES
                        - (present.get(last) ? ChunkLayout.CHUNK_BYTES - layout.chunkBytes(last) : 0);
    }

    /** Verifies a chunk and writes it. Returns false if it does not match its hash. Runs off the loop. */
    boolean put(TreeHash hash, BlobMessage.Data whole) {
        int chunk = whole.chunk();
        if (!leaves.isChunk(hash, chunk, whole.array(), whole.from(), whole.length())) {
            return false;
        }
        if (file == null) {
            System.arraycopy(whole.array(), whole.from(), memory, chunk * ChunkLayout.CHUNK_BYTES, whole.length());
        } else {
            file.write(ChunkLayout.offset(chunk), whole.array(), whole.from(), whole.length());
        }
        return true;
    }

    /** Reads a present chunk into the end of the array. Runs off the loop. */
    void read(int chunk, byte[] into) {
        int length = layout.chunkBytes(chunk);
        int at = into.length - length;
        if (file == null) {
            System.arraycopy(memory, chunk * ChunkLayout.CHUNK_BYTES, into, at, length);
        } else if (file.read(ChunkLayout.offset(chunk), into, at, length) < length) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "The file of the attachment " + id + " has become shorter");
        }
    }

    /** Returns the rows from which a later fetch can resume. They may be written once {@link #sync} has returned. */
    List<SidePut> checkpoint() {
        List<SidePut> puts = new ArrayList<>();
        puts.add(BlobTable.head(id, new BlobTable.Head(layout.length(), root, false)));
        pages(puts);
        puts.add(BlobTable.present(id, present.toByteArray()));
        if (file == null) {
            puts.add(BlobTable.content(id, memory.clone()));
        }
        return puts;
    }

    /** Makes the next checkpoint repeat the hashes. */
    void onCheckpointFailed() {
        savedPages.clear();
    }

    /** Returns the rows of the complete blob. They may be written once {@link #finish} has returned. */
    List<SidePut> whole() {
        if (!isComplete() || !leaves.isComplete()) {
            throw new AssertionError("the blob " + id + " would be stored as complete without all chunks and hashes");
        }
        List<SidePut> puts = new ArrayList<>();
        puts.add(BlobTable.head(id, new BlobTable.Head(layout.length(), root, true)));
        savedPages.clear(); // a checkpoint may have failed, or was skipped beside the rows of a damaged blob
        pages(puts);
        puts.add(BlobTable.present(id, null));
        if (file == null) {
            puts.add(BlobTable.content(id, memory));
        }
        return puts;
    }

    private void pages(List<SidePut> puts) {
        for (int page = 0; page < layout.pages(); page++) {
            if (leaves.has(page) && !savedPages.get(page)) {
                puts.add(BlobTable.leaves(id, page, leaves.page(page)));
                savedPages.set(page);
            }
        }
    }

    /** Runs off the loop. */
    void sync() {
        if (file != null) {
            file.sync();
        }
    }

    /** Runs off the loop. */
    void finish() {
        if (file != null) {
            file.finish();
        }
    }

    /** Runs off the loop. */
    @Override
    public void close() {
        if (file != null) {
            file.close();
        }
    }
}
