package io.ibid.runtime.attachment;

import io.ibid.core.attachment.store.Upload;
import io.ibid.core.database.DiskQuota;
import io.ibid.core.error.IbidException;
import java.io.OutputStream;

/**
 * Receives the bytes of a new attachment, and charges them to the disk quota. Its owner writes the bytes, calls
 * {@link #finish}, passes the upload to {@link AttachmentDriver#add}, and closes it in any case. These methods block,
 * so they must run off the loop, on one thread at a time.
 */
public final class BlobUpload extends OutputStream {
    final Upload upload;
    private final DiskQuota quota;

    /** The bytes that are returned to the quota if the upload is closed before it is finished. */
    private long reservedBytes;

    BlobUpload(Upload upload, DiskQuota quota) {
        this.upload = upload;
        this.quota = quota;
    }

    /** @throws IbidException {@code store/quota-exceeded}, and as {@link Upload#write} */
    @Override
    public void write(byte[] bytes, int offset, int count) {
        quota.reserve(count);
        reservedBytes += count;
        upload.write(bytes, offset, count);
    }

    @Override
    public void write(int octet) {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    /** Returns the number of bytes written so far. */
    public long length() {
        return upload.length();
    }

    public void finish() {
        upload.finish();
        reservedBytes = 0;
    }

    /** Discards the bytes, unless they have become an attachment. Idempotent. */
    @Override
    public void close() {
        quota.release(reservedBytes);
        reservedBytes = 0;
        upload.close();
    }
}
