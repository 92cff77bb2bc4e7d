package io.ibid.peer.disk;

import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The known state of a file that a store relies on, used to detect that another process has changed the file.
 * Thread-safe.
 *
 * <p>A file that is overwritten in place keeps its inode, and perhaps its length. So the first bytes of the store's own
 * last overwrite are kept as a witness, and read back before the next write. Files that only grow need no witness: an
 * older version of them is shorter.
 */
final class KnownFile {
    private static final int WITNESS_BYTES = 64;
    private static final byte[] NO_WITNESS = {};

    private final Path path;

    /** The stamp from when the file was opened; null while the file is closed. */
    private volatile @Nullable FileStamp opened;

    private long length;
    private byte[] witness = NO_WITNESS;
    private long witnessPosition;

    KnownFile(Path path) {
        this.path = path;
    }

    synchronized void onOpened() throws IOException {
        opened = FileStamp.require(path);
        length = Math.max(length, opened.size());
    }

    synchronized void onClosed() {
        opened = null;
    }

    /** Returns whether the file is open, and its path still leads to it. */
    boolean isOpenAtItsPath() throws IOException {
        FileStamp stamp = opened;
        return stamp != null && stamp.isOfSameFile(FileStamp.of(path));
    }

    /** Writes to the open file, and returns false if another process has overwritten the witness. */
    synchronized boolean write(RandomAccessFile content, long position, byte[] from, int count) throws IOException {
        boolean isIntact = true;
        if (witness.length > 0) {
            byte[] found = new byte[witness.length];
            content.seek(witnessPosition);
            isIntact = content.read(found) == found.length && Arrays.equals(found, witness);
            if (position < witnessPosition + witness.length && witnessPosition < position + count) {
                witness = NO_WITNESS;
            }
        }
        content.seek(position);
        content.write(from, 0, count);
        if (position < length) {
            witness = Arrays.copyOf(from, Math.min(count, WITNESS_BYTES));
            witnessPosition = position;
        }
        length = Math.max(length, position + count);
        return isIntact;
    }

    /** @throws FilesLostException if the path no longer leads to what the store has written */
    synchronized void verify() throws IOException {
        FileStamp now = FileStamp.of(path);
        if (now == null) {
            throw lost("removed or moved");
        }
        if (opened != null && !opened.isOfSameFile(now)) {
            throw lost("replaced");
        }
        if (now.size() < length) {
            throw lost("truncated or overwritten");
        }
        if (witness.length > 0) {
            try (InputStream in = new FileInputStream(path.toFile())) {
                if (in.skip(witnessPosition) != witnessPosition
                        || !Arrays.equals(in.readNBytes(witness.length), witness)) {
                    throw lost("overwritten");
                }
            } catch (FileNotFoundException noDescriptor) {
                // A lack of file descriptors must not fail a write to an open file. The next write to this file reads
                // the witness itself.
                return;
            }
        }
    }

    FilesLostException lost(String how) {
        return new FilesLostException("the file " + path + " was " + how);
    }
}
