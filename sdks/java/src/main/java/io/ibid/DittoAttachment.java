package io.ibid;

import io.ibid.core.error.IbidException;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.serialization.DittoCborSerializable;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * An attachment whose content is on this device. The content is kept until this object is closed, even if no document
 * holds its token any more. Passing an attachment as a statement argument stores its token in the document.
 * Thread-safe.
 */
public final class DittoAttachment implements Closeable {
    private final HeldBlob content;
    private final DittoAttachmentToken token;

    DittoAttachment(HeldBlob content, DittoAttachmentToken token) {
        this.content = content;
        this.token = token;
    }

    /** Returns the id: a hash of the content, 46 characters long. */
    public String getId() {
        return token.getId();
    }

    /** Returns the length of the content in bytes. */
    public DittoULong getLength() {
        return token.getLength();
    }

    /** Returns the metadata that the attachment was created with; empty if there was none. */
    public DittoCborSerializable.Dictionary getMetadata() {
        return token.getMetadata();
    }

    /** Returns the token, which documents hold in place of the content. */
    public DittoAttachmentToken getToken() {
        return token;
    }

    /**
     * Reads the whole content into memory. Blocks.
     *
     * @throws DittoException {@code store/attachment-not-found} if this attachment is closed, its file is gone, or the
     *     content is too long for an array; {@code store/corrupt} if the file is damaged; {@code store/backend} if it
     *     cannot be read
     */
    public byte[] getData() throws DittoException {
        if (content.length() > Integer.MAX_VALUE - 8) {
            throw DittoException.of(
                    "store/attachment-not-found",
                    "The attachment " + getId() + " has " + content.length()
                            + " bytes, too many for a byte array; use getInputStream()",
                    null);
        }
        try {
            return content.read(0, (int) content.length());
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /**
     * Returns a stream that reads the content on demand. The caller must close it. The content is kept until then, even
     * if this attachment is closed.
     *
     * @throws DittoException {@code store/attachment-not-found} when this is closed
     */
    public InputStream getInputStream() throws DittoException {
        try {
            return content.open();
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /**
     * Writes the content to a new file. Blocks.
     *
     * @param path a file that does not exist yet, in an existing directory
     * @throws DittoException {@code io/already-exists} if the file exists, {@code io/not-found} if the directory does
     *     not, {@code io/permission-denied}, or {@code io/operation-failed}, for instance if the disk is full; in that
     *     case no partial file is left
     */
    public void copyToPath(String path) throws DittoException {
        Path file = Path.of(Objects.requireNonNull(path, "path"));
        MainThread.runOff(() -> copyTo(file));
    }

    private void copyTo(Path file) {
        try (InputStream in = getInputStream();
                OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
            copy(in, out, file);
        } catch (FileAlreadyExistsException e) {
            throw new DittoException.StoreException(
                    "io/already-exists", "Cannot copy the attachment: the file " + file + " already exists", e);
        } catch (NoSuchFileException e) {
            throw DittoException.of(
                    "io/not-found", "Cannot copy the attachment: there is no parent directory for " + file, e);
        } catch (AccessDeniedException e) {
            throw DittoException.of(
                    "io/permission-denied", "Cannot copy the attachment: no permission to write " + file, e);
        } catch (IOException e) {
            throw DittoException.of(
                    "io/operation-failed", "The attachment cannot be copied to " + file + ": " + e.getMessage(), e);
        }
    }

    private static void copy(InputStream in, OutputStream out, Path file) throws IOException {
        try {
            in.transferTo(out);
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    /** Releases the content. Idempotent. */
    @Override
    public void close() {
        content.close();
    }

    @Override
    public String toString() {
        return "DittoAttachment " + token;
    }
}
