package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.runtime.encryption.DataCipher;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of consecutive writes in an archive, as its name and the listing describe it. The file of a large attachment
 * precedes the write that completes it. A generation may have 200,000 segments, so the record does not keep its name.
 *
 * @param folder the prefix of its generation's segments
 * @param first the number of its first write
 * @param end the position after its last write
 * @param timeUs the time of its first write. In format 2, no later write in it has an earlier time
 * @param attempt a random number that distinguishes repeated uploads
 */
record Segment(
        String folder, long first, Position end, long timeUs, int attempt, int parts, long bytes, boolean isTruncated) {
    private static final Logger LOG = LoggerFactory.getLogger(Segment.class);

    private static final Pattern NAME =
            Pattern.compile(".*/(\\d{12,18})-(\\d{12,18})-(\\d{1,18})(?:-(\\d{1,18})-(\\d{1,18}))?-([0-9a-f]{8})");
    private static final byte[] HEADS = Keys.attachments(Keys.BLOB_HEAD);

    static final int PIECE = 1;
    static final int FILE = 2;
    private static final int BLOCK_BYTES = 64 << 10;

    /** Ends a file in place of a block's length, as does {@link #ABANDONED}. */
    static final int COMPLETE = 0;

    private static final int ABANDONED = -1;

    long last() {
        return end.write();
    }

    String name() {
        return name(folder, first, end, timeUs, attempt);
    }

    private static String name(String folder, long first, Position end, long timeUs, int attempt) {
        String counts = end.commit() == Position.UNKNOWN_COMMIT ? "" : "-" + end.changes() + "-" + end.commit();
        return String.format(
                Locale.ROOT, "%s%012d-%012d-%d%s-%08x", folder, first, end.write(), timeUs, counts, attempt);
    }

    SealedFiles.Listed file() {
        return new SealedFiles.Listed(name(), parts, bytes, isTruncated, "");
    }

    /** Reads the writes without their attachments. The commit is the one before the segment, as far as it is known. */
    SegmentReader open(DatabaseFiles database, long commit) {
        return new SegmentReader(this, database.files().open(file()), commit, null);
    }

    /** Visits the finished segments of a generation that begin after a write, in any order. */
    static void forEachAfter(DatabaseFiles database, String generation, long write, Consumer<Segment> visitor) {
        String folder = folderOf(database, generation);
        String after = String.format(Locale.ROOT, "%s%012d.", folder, write); // a dot sorts after a dash
        database.files().forEachListed(folder, after, file -> {
            Matcher name = NAME.matcher(file.name());
            if (name.matches()) {
                long last = Long.parseLong(name.group(2));
                Position end = name.group(4) == null
                        ? Position.ofFormat1(last)
                        : new Position(last, Long.parseLong(name.group(4)), Long.parseLong(name.group(5)));
                visitor.accept(new Segment(
                        folder,
                        Long.parseLong(name.group(1)),
                        end,
                        Long.parseLong(name.group(3)),
                        Integer.parseUnsignedInt(name.group(6), 16),
                        file.parts(),
                        file.bytes(),
                        file.isTruncated()));
            }
        });
    }

    /** Returns the finished segments of a generation, by their first write. Of repeated uploads, a whole one counts. */
    static NavigableMap<Long, Segment> list(DatabaseFiles database, String generation) {
        NavigableMap<Long, Segment> segments = new TreeMap<>();
        forEachAfter(
                database,
                generation,
                0,
                found -> segments.merge(found.first, found, (one, other) -> one.isWhole(database) ? one : other));
        return segments;
    }

    /** Returns whether the archive has all its parts, and none is too short. */
    boolean isWhole(DatabaseFiles database) {
        return database.files().isWhole(file());
    }

    private static String folderOf(DatabaseFiles database, String generation) {
        return database.name(DatabaseFiles.SEGMENTS, generation) + "/";
    }

    static IbidException missing(DatabaseFiles database, String generation, long first) {
        return new IbidException(
                ErrorCode.STORE_CORRUPT,
                String.format(Locale.ROOT, "the segment %s%012d-* is missing", folderOf(database, generation), first));
    }

    /**
     * Uploads a file of the spool. Each attempt has a name of its own, because a failed request may still take effect.
     *
     * @return the state that the archive has reached
     */
    static Spool.Shipped upload(
            SpoolFile file, DataCipher cipher, Blobs blobs, DatabaseFiles database, String generation)
            throws SpoolFile.DamagedException {
        Position end = file.end(cipher);
        String name = name(
                folderOf(database, generation),
                file.first(),
                end,
                file.timeUs(),
                ThreadLocalRandom.current().nextInt());
        SealedFiles.Output out = database.files().create(name);
        long lastUs;
        try {
            lastUs = file.forEachPiece(cipher, piece -> writePiece(piece, blobs, out));
        } catch (SpoolFile.DamagedException | RuntimeException e) {
            deleteParts(database.files(), name);
            throw e;
        }
        out.finishWithTrailer(); // if this fails, the parts stay, because the last one may still arrive
        return new Spool.Shipped(generation, end, lastUs, name);
    }

    /** Deletes what a failed attempt has stored, so that the retries of a large segment do not fill the archive. */
    private static void deleteParts(SealedFiles files, String name) {
        try {
            files.deleteIf(name + "/", any -> true);
        } catch (IbidException e) {
            LOG.debug("The parts of a failed segment are left to the retention: {}", e.getMessage());
        }
    }

    private static void writePiece(Piece piece, Blobs blobs, SealedFiles.Output out) {
        for (Batch.Operation operation : PartCodec.read(piece.operations())) {
            if (operation instanceof Batch.Put put && completesFile(put)) {
                writeFile(BlobTable.idOf(put.key()), blobs, out);
            }
        }
        byte[] bytes = piece.encode();
        out.write(PIECE);
        writeBlock(bytes, bytes.length, out);
    }

    private static boolean completesFile(Batch.Put put) {
        if (put.key().length < HEADS.length || !Arrays.equals(put.key(), 0, HEADS.length, HEADS, 0, HEADS.length)) {
            return false;
        }
        ByteReader in = new ByteReader(put.value());
        in.varint(); // the commit
        BlobTable.Head head = BlobTable.Head.decode(in);
        return head.isWhole() && head.isFile();
    }

    /**
     * Writes an attachment's file, unless it has been erased since. A file that is damaged, or that opens but cannot be
     * read, must not hold up the documents.
     */
    private static void writeFile(AttachmentId id, Blobs blobs, SealedFiles.Output out) {
        out.write(FILE);
        out.write(id.bytes(), 0, AttachmentId.LENGTH);
        int ending = ABANDONED;
        try (Blobs.Reading file = blobs.open(id.toString())) {
            if (file != null) {
                byte[] block = new byte[BLOCK_BYTES];
                int count;
                for (long at = 0; (count = readBlock(file, at, block)) > 0; at += count) {
                    writeBlock(block, count, out);
                }
                ending = COMPLETE;
            }
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            LOG.error("Cannot archive the attachment {}: {}", id, e.getMessage());
        }
        writeInt(ending, out);
    }

    private static int readBlock(Blobs.Reading file, long at, byte[] block) {
        try {
            return file.read(at, block, 0, block.length);
        } catch (IbidException e) {
            throw new IbidException(ErrorCode.STORE_CORRUPT, String.valueOf(e.getMessage()), e);
        }
    }

    private static void writeBlock(byte[] bytes, int length, SealedFiles.Output out) {
        writeInt(length, out);
        out.write(bytes, 0, length);
    }

    private static void writeInt(int value, SealedFiles.Output out) {
        out.write(ByteBuffer.allocate(Integer.BYTES).putInt(value).array(), 0, Integer.BYTES);
    }
}
