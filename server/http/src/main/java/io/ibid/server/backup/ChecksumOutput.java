package io.ibid.server.backup;

import static io.ibid.server.backup.BackupFormat.CHECKSUM_DIGITS;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ibid.core.platform.Hex;
import io.ibid.core.value.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;

/**
 * Buffers a stream whose last bytes are a placeholder, and replaces those with the SHA-256 of all bytes before them.
 * Confined to one thread.
 */
final class ChecksumOutput extends OutputStream {
    static final String PLACEHOLDER = "0".repeat(CHECKSUM_DIGITS);

    private final OutputStream out;
    private final MessageDigest digest = Sha256.digest();
    private final byte[] buffer = new byte[(64 << 10) + CHECKSUM_DIGITS];
    private int buffered;

    /** @param out is never closed here */
    ChecksumOutput(OutputStream out) {
        this.out = out;
    }

    @Override
    public void write(int octet) throws IOException {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            int count = Math.min(length - done, buffer.length - buffered);
            System.arraycopy(bytes, offset + done, buffer, buffered, count);
            buffered += count;
            done += count;
            if (buffered == buffer.length) {
                drain();
            }
        }
    }

    /** Passes on all but the bytes that may be the placeholder. */
    private void drain() throws IOException {
        int count = buffered - CHECKSUM_DIGITS;
        digest.update(buffer, 0, count);
        out.write(buffer, 0, count);
        System.arraycopy(buffer, count, buffer, 0, CHECKSUM_DIGITS);
        buffered = CHECKSUM_DIGITS;
    }

    /** Ends the stream with its checksum. */
    void finish() throws IOException {
        drain();
        out.write(Hex.format(digest.digest()).getBytes(US_ASCII));
        out.flush();
    }
}
