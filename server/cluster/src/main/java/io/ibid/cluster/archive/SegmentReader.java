package io.ibid.cluster.archive;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.MalformedException;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the writes of one segment in order. Confined to one thread. */
final class SegmentReader {
    private final Segment segment;
    private final DataInputStream in;
    private final @Nullable Blobs blobs;

    /** The last write that was read. */
    private long write;

    /** The newest commit so far, for the writes of format 1, which do not have their position. */
    private long commit;

    /**
     * @param commit the commit before the segment, or {@link Position#UNKNOWN_COMMIT}
     * @param blobs receives the files of attachments; null to skip them
     */
    SegmentReader(Segment segment, InputStream content, long commit, @Nullable Blobs blobs) {
        this.segment = segment;
        this.in = new DataInputStream(content);
        this.blobs = blobs;
        this.write = segment.first() - 1;
        this.commit = commit;
    }

    boolean hasNext() {
        return write < segment.last();
    }

    /**
     * Passes the operations of the next write to a visitor.
     *
     * @throws IbidException {@code store/corrupt}, naming the segment. The visitor may have seen a part of the write
     */
    Stamp next(Consumer<Batch.Operation> visitor) {
        try {
            Stamp stamp = readWrite(visitor);
            if (stamp.write() != write + 1 || (stamp.write() == segment.last() && in.read() >= 0)) {
                throw new IOException("it has other writes than its name says");
            }
            write = stamp.write();
            commit = stamp.position().commit();
            return stamp;
        } catch (IOException | MalformedException | IllegalArgumentException e) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT, "the segment " + segment.name() + " cannot be decoded: " + e, e);
        }
    }

    private Stamp readWrite(Consumer<Batch.Operation> visitor) throws IOException {
        WriteEffect effect = new WriteEffect();
        byte[] position = null;
        Piece piece;
        do {
            piece = readPiece();
            for (Batch.Operation operation : PartCodec.read(piece.operations())) {
                if (operation instanceof Batch.Put put && Arrays.equals(put.key(), ArchiveKeys.POSITION)) {
                    position = put.value();
                }
                effect.add(operation);
                visitor.accept(operation);
            }
        } while (!piece.endsWrite());
        return position != null
                ? ArchiveKeys.stampOf(position, piece.timeUs())
                : new Stamp(new Position(write + 1, write + 1, Math.max(commit, effect.commit())), piece.timeUs());
    }

    private Piece readPiece() throws IOException {
        int kind;
        while ((kind = in.readUnsignedByte()) == Segment.FILE) {
            readFile();
        }
        if (kind != Segment.PIECE) {
            throw new IOException("it has a record of the unknown kind " + kind);
        }
        return Piece.decode(in.readNBytes(in.readInt()));
    }

    private void readFile() throws IOException {
        AttachmentId id = AttachmentId.of(in.readNBytes(AttachmentId.LENGTH));
        try (Blobs.Writing file = blobs == null ? null : blobs.append()) {
            int length;
            while ((length = in.readInt()) > 0) {
                byte[] block = in.readNBytes(length);
                if (file != null) {
                    file.write(block, 0, block.length);
                }
            }
            if (file != null && length == Segment.COMPLETE) {
                file.finish(id.toString());
            }
        }
    }
}
