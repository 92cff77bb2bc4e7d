package io.ibid.core.attachment.store;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.check.Finding;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.threshold.DiskThreshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads all blobs of a database that no other process has open, and reports those that do not match their ids. One use;
 * blocks.
 */
public final class BlobCheck {
    private static final String TABLE = "attachments";

    private final BlobTable table;
    private final Blobs blobs;
    private final boolean readsFiles;
    private final TreeHash hash = new TreeHash();
    private final List<Finding> findings = new ArrayList<>();

    /** @param readsFiles if not, only the length of a blob's file is checked */
    BlobCheck(BlobTable table, Blobs blobs, boolean readsFiles) {
        this.readsFiles = readsFiles;
        this.table = table;
        this.blobs = blobs;
    }

    /** Returns the faults, at most {@link DiskThreshold#CHECK_FINDINGS}. */
    public static List<Finding> run(BlobTable table, Blobs blobs) {
        BlobCheck check = new BlobCheck(table, blobs, true);
        check.all();
        return check.findings;
    }

    private void all() {
        AttachmentId last = null;
        List<BlobTable.Entry> page;
        do {
            page = table.heads(last, ChannelThreshold.ATTACHMENT_SCAN_ROWS.intValue());
            for (BlobTable.Entry entry : page) {
                last = entry.id();
                if (!DiskThreshold.CHECK_FINDINGS.isReachedBy(findings.size())
                        && entry.head().isWhole()) {
                    String problem = problem(entry.id(), entry.head());
                    if (problem != null) {
                        findings.add(new Finding(TABLE, entry.id().toString(), problem));
                    }
                }
            }
        } while (ChannelThreshold.ATTACHMENT_SCAN_ROWS.isReachedBy(page.size()));
    }

    /** Returns a description of the blob's fault, or null if the blob is intact. */
    @Nullable
    String problem(AttachmentId id, BlobTable.Head head) {
        if (head.length() < 0 || ChannelThreshold.ATTACHMENT_BYTES.isExceededBy(head.length())) {
            return "its length of " + head.length() + " bytes is invalid";
        }
        ChunkLayout layout = new ChunkLayout(head.length());
        Leaves leaves = new Leaves(layout);
        for (int page = 0; page < layout.pages(); page++) {
            byte[] hashes = table.leaves(id, page);
            if (hashes == null || hashes.length != layout.leaves(page) * TreeHash.BYTES) {
                return "page " + page + " of its hashes is missing or has the wrong length";
            }
            leaves.put(page, hashes);
        }
        byte[] root = hash.root(leaves.nodes(hash));
        if (!Arrays.equals(root, head.root())
                || !AttachmentId.ofContent(root, head.length()).equals(id)) {
            return "its hashes do not match its id";
        }
        if (head.isFile() && blobs.length(id.toString()) != head.length()) {
            long length = blobs.length(id.toString());
            return length < 0 ? "its file is missing" : "its file has " + length + " bytes instead of " + head.length();
        }
        if (head.isFile() && !readsFiles) {
            return null;
        }
        try (Blob.Opened blob = new Blob(table, blobs, id, head, null).open()) {
            byte[] buffer = new byte[ChunkLayout.CHUNK_BYTES];
            for (int chunk = 0; chunk < layout.chunks(); chunk++) {
                blob.readChunk(chunk, buffer, 0);
            }
        } catch (IbidException e) {
            if (e.code() == ErrorCode.STORE_BACKEND) {
                throw e; // a storage failure does not show that this blob is damaged
            }
            return String.valueOf(e.getMessage());
        }
        return null;
    }
}
