package io.ibid.peer.runtime.attachment;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.platform.Cleanup;
import io.ibid.peer.platform.MainThread;
import io.ibid.runtime.attachment.PinnedBlob;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * An application's handle of a {@link PinnedBlob}. It adds a stream, keeps reads off Android's main thread, and
 * releases the pin if it is garbage collected. Any thread.
 */
public final class HeldBlob implements AutoCloseable {
    private final PinnedBlob blob;
    private final AttachmentStore store;
    private final Cleanup pin;

    HeldBlob(PinnedBlob blob, AttachmentStore store) {
        this.blob = blob;
        this.store = store;
        this.pin = Cleanup.register(this, blob::close);
    }

    public AttachmentId id() {
        return blob.id();
    }

    public long length() {
        return blob.length();
    }

    /** @throws IbidException {@code store/closed}, and as {@link PinnedBlob#read} */
    public byte[] read(long offset, int count) {
        store.checkOpen();
        return MainThread.callOff(() -> blob.read(offset, count));
    }

    /** Returns a stream of all bytes, which has a pin of its own. */
    public InputStream open() {
        return new Stream(duplicate());
    }

    /** Returns a second handle, which is closed separately. Does not block. */
    public HeldBlob duplicate() {
        store.checkOpen();
        return store.hold(blob.duplicate());
    }

    /** Returns a pin that outlives this handle, and that the caller must close. */
    public PinnedBlob pin() {
        return blob.duplicate();
    }

    /**
     * Writes the bytes to a new file, and leaves no partial file behind.
     *
     * @throws IbidException {@code io/already-exists}, {@code io/not-found}, {@code io/permission-denied} or
     *     {@code io/operation-failed}
     */
    public void copyTo(Path file) {
        try (InputStream in = open()) {
            copy(in, file);
        } catch (FileAlreadyExistsException e) {
            throw copyFailed(ErrorCode.IO_ALREADY_EXISTS, "the file " + file + " already exists", e);
        } catch (NoSuchFileException e) {
            throw copyFailed(ErrorCode.IO_NOT_FOUND, "there is no parent directory for " + file, e);
        } catch (AccessDeniedException e) {
            throw copyFailed(ErrorCode.IO_PERMISSION_DENIED, "no permission to write " + file, e);
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.IO_OPERATION_FAILED,
                    "The attachment cannot be copied to " + file + ": " + e.getMessage(),
                    e);
        }
    }

    private static void copy(InputStream in, Path file) throws IOException {
        OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
        try (out) {
            in.transferTo(out);
        } catch (IOException e) {
            FileOperations.discard(file);
            throw e;
        }
    }

    private static IbidException copyFailed(ErrorCode code, String problem, IOException cause) {
        return new IbidException(code, "Cannot copy the attachment: " + problem, cause);
    }

    @Override
    public void close() {
        pin.clean();
    }

    /** Closes a new blob that no document will refer to, and deletes it unless another upload or handle needs it. */
    public void withdraw() {
        try {
            store.withdraw(blob);
        } finally {
            close();
        }
    }

    /** Reads ahead a few chunks. One thread. */
    private static final class Stream extends InputStream {
        private static final int AHEAD_BYTES = 256 << 10;

        private final HeldBlob held;
        private byte[] ahead = new byte[0];
        private int at;
        private long offset;

        Stream(HeldBlob held) {
            this.held = held;
        }

        private boolean fill() throws IOException {
            if (at < ahead.length) {
                return true;
            }
            try {
                ahead = held.read(offset, AHEAD_BYTES);
            } catch (IbidException e) {
                throw new IOException(e.getMessage(), e);
            }
            at = 0;
            offset += ahead.length;
            return ahead.length > 0;
        }

        @Override
        public int read() throws IOException {
            return fill() ? ahead[at++] & 0xff : -1;
        }

        @Override
        public int read(byte[] into, int from, int count) throws IOException {
            if (count == 0) {
                return 0;
            }
            if (!fill()) {
                return -1;
            }
            int given = Math.min(count, ahead.length - at);
            System.arraycopy(ahead, at, into, from, given);
            at += given;
            return given;
        }

        @Override
        public int available() {
            return ahead.length - at;
        }

        @Override
        public void close() {
            held.close();
        }
    }
}
