package io.ibid.core.store.image;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.OptionalInt;

/**
 * The hash chain over all commits: {@code chain(n) = SHA-256(chain(previous) || n || hlc || opening)}, truncated to 16
 * bytes. Two stores with the same id, one of them restored from a backup or copied, agree on the chain up to the commit
 * at which they diverged, and nowhere after it. So four bytes of the chain in a resume token show whether the token's
 * commit belongs to this store's history.
 *
 * <p>The store keeps four bytes of every link. In the newest block of 1024 commits, each has an entry of its own. The
 * first commit of the next block folds these entries into one value: the whole link at the block's end, a bitmap of the
 * commits that exist, and four bytes for each of them. Stateless.
 */
public final class CommitChain {

    public static final int LINK_BYTES = 16;
    public static final int TAIL_BYTES = 4;
    public static final int BLOCK = 1024;
    public static final int BITMAP_BYTES = BLOCK / 8;

    private CommitChain() {}

    public static byte[] next(byte[] previous, long commit, long hlc, int opening) {
        MessageDigest digest = Sha256.digest();
        digest.update(previous);
        digest.update(ByteBuffer.allocate(20)
                .putLong(commit)
                .putLong(hlc)
                .putInt(opening)
                .array());
        return Arrays.copyOf(digest.digest(), LINK_BYTES);
    }

    public static int tail(byte[] link) {
        return ByteBuffer.wrap(link).getInt();
    }

    /**
     * Adds the link of a commit, and folds the earlier blocks if the commit lies in a new one. Numbers that the commit
     * skips get its link too, so that a token which names one of them proves another history.
     *
     * @param snapshot the state before the commit
     * @param previous the commit before, 0 for none
     */
    public static void append(
            Batch batch, Snapshot snapshot, long previous, byte[] previousLink, long commit, byte[] link) {
        for (long block = previous / BLOCK; block < commit / BLOCK; block++) {
            fold(batch, snapshot, block, previous, previous + 1 == (block + 1) * BLOCK ? previousLink : link);
        }
        for (long number = Math.max(previous + 1, commit / BLOCK * BLOCK); number <= commit; number++) {
            batch.put(Keys.chainEntry(number), Arrays.copyOf(link, TAIL_BYTES));
        }
    }

    private static void fold(Batch batch, Snapshot snapshot, long block, long previous, byte[] lastLink) {
        byte[] bitmap = new byte[BITMAP_BYTES];
        ByteWriter tails = new ByteWriter(BLOCK * TAIL_BYTES);
        long first = block * BLOCK;
        try (Cursor cursor = snapshot.scan(Keys.chainEntry(first), Keys.chainEntry(first + BLOCK), false)) {
            while (cursor.next()) {
                int place = (int) (Keys.reader(cursor.key()).skip(1).fixed64() - first);
                bitmap[place / 8] |= (byte) (1 << place % 8);
                tails.bytes(cursor.value());
                batch.removeOnce(cursor.key());
            }
        }
        for (int skipped = (int) Math.max(0, previous + 1 - first); skipped < BLOCK; skipped++) {
            bitmap[skipped / 8] |= (byte) (1 << skipped % 8);
            tails.bytes(lastLink, 0, TAIL_BYTES);
        }
        byte[] folded = new ByteWriter(LINK_BYTES + BITMAP_BYTES + tails.size())
                .bytes(lastLink)
                .bytes(bitmap)
                .bytes(tails.toByteArray())
                .toByteArray();
        batch.put(Keys.chainBlock(block), folded);
    }

    /** Drops the blocks that end before the commit. */
    public static void drop(Batch batch, Snapshot snapshot, long from) {
        try (Cursor cursor = snapshot.scan(Keys.chainBlock(0), Keys.chainBlock(from / BLOCK), false)) {
            while (cursor.next()) {
                batch.removeOnce(cursor.key());
            }
        }
    }

    /** Returns the first commit that is not in a dropped block. */
    public static long first(Snapshot snapshot, long headCommit) {
        long newest = headCommit / BLOCK;
        try (Cursor cursor = snapshot.scan(Keys.chainBlock(0), Keys.chainBlock(newest), false)) {
            return (cursor.next() ? Keys.reader(cursor.key()).skip(1).fixed64() : newest) * BLOCK;
        }
    }

    /**
     * Returns the first four bytes of a commit's link, or 0 for commit 0. The result is empty if there is no such
     * commit or its block was dropped.
     */
    public static OptionalInt tail(Snapshot snapshot, long commit) {
        if (commit <= 0) {
            return commit == 0 ? OptionalInt.of(0) : OptionalInt.empty();
        }
        byte[] entryKey = Keys.chainEntry(commit);
        byte[] entry = snapshot.get(entryKey);
        if (entry != null) {
            Corruption.check(entry.length == TAIL_BYTES, entryKey, "its value is not 4 bytes long");
            return OptionalInt.of(tail(entry));
        }
        byte[] blockKey = Keys.chainBlock(commit / BLOCK);
        byte[] block = snapshot.get(blockKey);
        if (block == null) {
            return OptionalInt.empty();
        }
        Corruption.check(block.length >= LINK_BYTES + BITMAP_BYTES, blockKey, "it is truncated");
        int place = (int) (commit % BLOCK);
        if (!isPresent(block, place)) {
            return OptionalInt.empty();
        }
        int at = tailOffset(block, place);
        Corruption.check(at + TAIL_BYTES <= block.length, blockKey, "it is truncated");
        return OptionalInt.of(ByteBuffer.wrap(block).getInt(at));
    }

    public static boolean isPresent(byte[] block, int place) {
        return (block[LINK_BYTES + place / 8] >> place % 8 & 1) != 0;
    }

    /** Returns the offset in a block of the four bytes of a commit that is present. */
    public static int tailOffset(byte[] block, int place) {
        int before = 0;
        for (int i = 0; i < place / 8; i++) {
            before += Integer.bitCount(block[LINK_BYTES + i] & 0xff);
        }
        before += Integer.bitCount(block[LINK_BYTES + place / 8] & (1 << place % 8) - 1);
        return LINK_BYTES + BITMAP_BYTES + before * TAIL_BYTES;
    }
}
