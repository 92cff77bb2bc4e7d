package io.ibid.runtime.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Sha256;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Encrypted attachment files. The name is sealed too, because it is a hash of the content. Thread-safe.
 *
 * <p>A file is a header and one message for each chunk of 64 KiB. A chunk is bound to its number and to the file's id,
 * and the header binds that id to the name, which is known only once a new attachment is complete. A download knows its
 * name from the start, and uses a hash of it as the id.
 */
public final class SealedBlobs implements FolderBlobs {
    /** The chunk size of a download, which writes whole chunks in any order. */
    public static final int CHUNK_BYTES = 64 << 10;

    private static final int ID_BYTES = 32;
    private static final int HEADER_BYTES = ID_BYTES + DataCipher.OVERHEAD_BYTES;
    private static final int SLOT_BYTES = CHUNK_BYTES + DataCipher.OVERHEAD_BYTES;

    private final BlobFiles files;
    private final DataCipher cipher;

    public SealedBlobs(BlobFiles files, DataCipher cipher) {
        this.files = files;
        this.cipher = cipher;
    }

    @Override
    public Writing append() {
        return new SealedWriting(files.append());
    }

    @Override
    public @Nullable Reading open(String name) {
        Reading file = files.open(cipher.sealName(name));
        if (file == null) {
            return null;
        }
        try {
            return new SealedReading(name, file, readMessage(name, file, 0, HEADER_BYTES, headerContext(name)));
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }

    @Override
    public long length(String name) {
        long stored = files.length(cipher.sealName(name));
        return stored < 0 ? stored : plainLength(stored);
    }

    private static long plainLength(long stored) {
        long slots = Math.max(0, stored - HEADER_BYTES);
        return slots / SLOT_BYTES * CHUNK_BYTES + Math.max(0, slots % SLOT_BYTES - DataCipher.OVERHEAD_BYTES);
    }

    @Override
    public void delete(String name) {
        files.delete(cipher.sealName(name));
    }

    @Override
    public Partial partial(String name) {
        return new SealedPartial(name, files.partial(cipher.sealName(name)));
    }

    @Override
    public void retain(Predicate<String> isFinished, Predicate<String> isPartial) {
        files.retain(bySealedName(isFinished), bySealedName(isPartial));
    }

    private Predicate<String> bySealedName(Predicate<String> condition) {
        return file -> {
            String name = cipher.openName(file);
            return name != null && condition.test(name);
        };
    }

    @Override
    public List<String> names() {
        List<String> names = new ArrayList<>();
        for (String sealed : files.names()) {
            String name = cipher.openName(sealed);
            if (name != null) {
                names.add(name);
            }
        }
        return names;
    }

    private static String headerContext(String name) {
        return "attachment " + name;
    }

    private static String chunkContext(byte[] id, long chunk) {
        return "chunk " + Base64.getEncoder().encodeToString(id) + " " + chunk;
    }

    private static long positionOf(long chunk) {
        return HEADER_BYTES + chunk * SLOT_BYTES;
    }

    /** Reads and opens one message. Returns no bytes at the end of the file. */
    private byte[] readMessage(String name, Reading file, long position, int bytesMax, String context) {
        byte[] sealed = new byte[bytesMax];
        int count = file.read(position, sealed, 0, bytesMax);
        byte[] plain = count == 0
                ? new byte[0]
                : cipher.open(context, count == bytesMax ? sealed : Arrays.copyOf(sealed, count));
        if (plain == null) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT,
                    "the file " + files.describe(cipher.sealName(name)) + " of the attachment " + name
                            + " is damaged or was altered after offset " + position);
        }
        return plain;
    }

    private class SealedReading implements Reading {
        final String name;
        final byte[] id;
        private final Reading file;

        SealedReading(String name, Reading file, byte[] id) {
            this.name = name;
            this.file = file;
            this.id = id;
        }

        @Override
        public int read(long position, byte[] into, int at, int length) {
            int done = 0;
            while (done < length) {
                long chunk = (position + done) / CHUNK_BYTES;
                int offset = (int) ((position + done) % CHUNK_BYTES);
                byte[] plain = readMessage(name, file, positionOf(chunk), SLOT_BYTES, chunkContext(id, chunk));
                int count = Math.min(length - done, plain.length - offset);
                if (count <= 0) {
                    break;
                }
                System.arraycopy(plain, offset, into, at + done, count);
                done += count;
            }
            return done;
        }

        @Override
        public void close() {
            file.close();
        }
    }

    private final class SealedPartial extends SealedReading implements Partial {
        private final Partial partial;

        SealedPartial(String name, Partial partial) {
            super(name, partial, Sha256.digest().digest(name.getBytes(UTF_8)));
            this.partial = partial;
        }

        @Override
        public long length() {
            return plainLength(partial.length());
        }

        @Override
        public void write(long position, byte[] bytes, int offset, int length) {
            if (position % CHUNK_BYTES != 0 || length > CHUNK_BYTES) {
                throw new AssertionError(length + " bytes at " + position + " are not one chunk");
            }
            long chunk = position / CHUNK_BYTES;
            byte[] sealed = cipher.seal(chunkContext(id, chunk), Arrays.copyOfRange(bytes, offset, offset + length));
            partial.write(positionOf(chunk), sealed, 0, sealed.length);
        }

        @Override
        public void sync() {
            partial.sync();
        }

        @Override
        public void finish() {
            partial.write(0, cipher.seal(headerContext(name), id), 0, HEADER_BYTES);
            partial.finish();
        }
    }

    private final class SealedWriting implements Writing {
        private final BlobFiles.NewFile file;
        private final byte[] id = cipher.provider().randomBytes(ID_BYTES);
        private final ByteArrayOutputStream chunk = new ByteArrayOutputStream(CHUNK_BYTES);
        private long chunks;

        SealedWriting(BlobFiles.NewFile file) {
            this.file = file;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            for (int done = 0; done < length; ) {
                if (chunk.size() == CHUNK_BYTES) {
                    writeChunk();
                }
                int count = Math.min(length - done, CHUNK_BYTES - chunk.size());
                chunk.write(bytes, offset + done, count);
                done += count;
            }
        }

        private void writeChunk() {
            byte[] sealed = cipher.seal(chunkContext(id, chunks), chunk.toByteArray());
            file.writeAt(positionOf(chunks++), sealed, 0, sealed.length);
            chunk.reset();
        }

        @Override
        public void finish(String name) {
            writeChunk();
            file.writeAt(0, cipher.seal(headerContext(name), id), 0, HEADER_BYTES);
            file.finish(cipher.sealName(name));
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
