package io.ibid.transfer;

import io.ibid.core.attachment.store.BlobDigest;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The folder of {@code --attachments}, which has each blob in a file named by the id in its token. Ditto does not
 * document the hash of that id, so only a blob's length is verified, and the token gets a new id.
 */
record AttachmentFolder(Path folder) {

    /**
     * Passes a token's content to the consumer, and returns the token by which Ibid finds that content.
     *
     * @throws IOException naming the file, if it cannot be read or has another length than the token
     */
    Value.Struct read(ExportedToken token, long line, Consumer<Entry> consumer) throws IOException {
        Path file = folder.resolve(token.id());
        try {
            if (Files.exists(file) && !Files.isRegularFile(file)) {
                throw new IOException("it is not a file");
            }
            requireLength(token, Files.size(file));
            try (InputStream in = Files.newInputStream(file)) {
                HashingStream content = new HashingStream(in);
                consumer.accept(new Entry.Attachment(line, token.length(), content));
                content.transferTo(OutputStream.nullOutputStream());
                requireLength(token, content.length);
                return AttachmentToken.of(content.digest.finish(), token.length(), token.metadata());
            }
        } catch (IOException failure) {
            throw new IOException(file + ": " + FileErrors.reason(failure), failure);
        }
    }

    private static void requireLength(ExportedToken token, long length) throws IOException {
        if (length != token.length()) {
            throw new IOException(
                    "it has " + Count.of(length, "byte") + ", and the token's len is " + Count.number(token.length()));
        }
    }

    /** Hashes the bytes that are read, so the new id is that of the stored bytes. Closing it leaves the file open. */
    private static final class HashingStream extends InputStream {
        private final InputStream in;
        private final BlobDigest digest = new BlobDigest();
        private long length;

        HashingStream(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int wanted) throws IOException {
            int count = in.read(target, offset, wanted);
            if (count > 0) {
                digest.update(Arrays.copyOfRange(target, offset, offset + count));
                length += count;
            }
            return count;
        }
    }
}
