package io.ibid.cluster.archive;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.change.PartCodec;
import io.ibid.runtime.encryption.DataCipher;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A closed file of the spool, which becomes one segment. Each piece in it has its length and its CRC-32C before it, and
 * is sealed with the folder's cipher. Whatever follows the last write has had no effect on the store.
 *
 * @param first the number of its first write
 * @param last the number of its last write
 * @param timeUs the time of its first write
 * @param knownEnd the position after the last write; null for the file of an earlier process
 */
record SpoolFile(
        Path path,
        long first,
        long last,
        long timeUs,
        long bytes,
        @Nullable Position knownEnd) {
    private static final String CONTEXT = "archive spool";

    /** The file lacks writes, as it may after a power cut. */
    static final class DamagedException extends Exception {
        private static final long serialVersionUID = 1;

        DamagedException(Path path, IOException cause) {
            super("the file " + path + " is incomplete (" + cause + ")", cause);
        }
    }

    static byte[] frame(byte[] content, DataCipher cipher) {
        byte[] sealed = cipher.seal(CONTEXT, content);
        return ByteBuffer.allocate(sealed.length + 2 * Integer.BYTES)
                .putInt(sealed.length)
                .putInt(checksum(sealed))
                .put(sealed)
                .array();
    }

    static byte[] readFrame(DataInputStream in, DataCipher cipher) throws IOException {
        int length = in.readInt();
        int checksum = in.readInt();
        byte[] sealed = in.readNBytes(Math.max(0, length));
        byte[] content = length > 0 && checksum == checksum(sealed) ? cipher.open(CONTEXT, sealed) : null;
        if (content == null) {
            throw new IOException("a record does not match its checksum");
        }
        return content;
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /** Returns the position after the last write. */
    Position end(DataCipher cipher) throws DamagedException {
        if (knownEnd != null) {
            return knownEnd;
        }
        AtomicReference<Position> end = new AtomicReference<>(Position.ofFormat1(last));
        forEachPiece(cipher, piece -> {
            for (Batch.Operation operation : PartCodec.read(piece.operations())) {
                if (operation instanceof Batch.Put put && Arrays.equals(put.key(), ArchiveKeys.POSITION)) {
                    end.set(ArchiveKeys.stampOf(put.value(), piece.timeUs()).position());
                }
            }
        });
        Position found = Objects.requireNonNull(end.get());
        if (found.write() != last) {
            throw new DamagedException(
                    path, new IOException("it ends with write " + found.write() + " instead of " + last));
        }
        return found;
    }

    /** Visits the pieces of its writes, and returns the time of the last one. */
    long forEachPiece(DataCipher cipher, Consumer<Piece> visitor) throws DamagedException {
        long lastUs = timeUs;
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(new FileInputStream(path.toFile())))) {
            for (long write = first; write <= last; ) {
                Piece piece = Piece.decode(readFrame(in, cipher));
                visitor.accept(piece);
                lastUs = piece.timeUs();
                write += piece.endsWrite() ? 1 : 0;
            }
        } catch (IOException e) {
            throw new DamagedException(path, e);
        }
        return lastUs;
    }
}
