package io.ibid.core.attachment.store;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The known hashes of a blob's chunks, page by page. One thread at a time. */
public final class Leaves {
    private final ChunkLayout layout;
    private final byte[] @Nullable [] pages;
    private int known;

    @SuppressWarnings("NullAway") // an array of pages that are not there yet
    public Leaves(ChunkLayout layout) {
        this.layout = layout;
        this.pages = new byte[layout.pages()][];
    }

    public boolean has(int page) {
        return pages[page] != null;
    }

    public boolean isComplete() {
        return known == pages.length;
    }

    public void put(int page, byte[] hashes) {
        if (hashes.length != layout.leaves(page) * TreeHash.BYTES) {
            throw new IllegalArgumentException(
                    "page " + page + " has " + layout.leaves(page) + " hashes, not " + hashes.length + " bytes");
        }
        if (pages[page] == null) {
            known++;
        }
        pages[page] = hashes;
    }

    public byte[] page(int page) {
        byte[] hashes = pages[page];
        if (hashes == null) {
            throw new AssertionError("page " + page + " is not known yet");
        }
        return hashes;
    }

    /** Returns whether these bytes match the chunk's hash. */
    public boolean isChunk(TreeHash hash, int chunk, byte[] bytes, int offset, int length) {
        byte[] leaf = hash.leaf(bytes, offset, length);
        int at = chunk % ChunkLayout.PAGE_LEAVES * TreeHash.BYTES;
        return Arrays.equals(leaf, 0, TreeHash.BYTES, page(ChunkLayout.page(chunk)), at, at + TreeHash.BYTES);
    }

    /** Returns the concatenated root hashes of all pages. All pages must be known. */
    public byte[] nodes(TreeHash hash) {
        byte[] nodes = new byte[pages.length * TreeHash.BYTES];
        for (int page = 0; page < pages.length; page++) {
            System.arraycopy(hash.root(page(page)), 0, nodes, page * TreeHash.BYTES, TreeHash.BYTES);
        }
        return nodes;
    }
}
