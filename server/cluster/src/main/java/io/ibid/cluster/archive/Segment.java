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
import io.ibid.core.value.MalformedException;
import io.ibid.runtime.encryption.DataCipher;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of consecutive writes in an archive. The file of a large attachment precedes the write that completes it.
 *
 * @param first the number of its first write
 * @param last the number of its last write
 * @param timeUs the time of its first write
 */
record Segment(String name, long first, long last, long timeUs) {
    private static final Logger LOG = LoggerFactory.getLogger(Segment.class);

    private static final Pattern NAME = Pattern.compile(".*/(\\d{1,18})-(\\d{1,18})-(\\d{1,18})-[0-9a-f]{8}");
    private static final byte[] HEADS = Keys.attachments(Keys.BLOB_HEAD);

    private static final int PIECE = 1;
    private static final int FILE = 2;
    private static final int BLOCK_BYTES = 64 << 10;

    /** Ends a file in place of a block's length, as does {@link #ABANDONED}. */
    private static final int COMPLETE = 0;

    private static final int ABANDONED = -1;

    /** Returns the finished segments of a generation, by their first write. Of repeated uploads, a whole one counts. */
    static NavigableMap<Long, Segment> list(DatabaseFiles database, String generation) {
        List<String> files = database.files().list(database.name(DatabaseFiles.SEGMENTS, generation) + "/");
        NavigableMap<Long, Segment> segments = byFirstWrite(files);
        if (segments.size() < files.size()) {
            segments.putAll(listWhole(database, generation));
        }
        return segments;
    }

    /** Works like {@link #list}, but leaves out the segments that have lost a part. */
    static NavigableMap<Long, Segment> listWhole(DatabaseFiles database, String generation) {
        return byFirstWrite(database.listWhole(DatabaseFiles.SEGMENTS, generation));
    }

    private static NavigableMap<Long, Segment> byFirstWrite(List<String> files) {
        NavigableMap<Long, Segment> segments = new TreeMap<>();
        for (String file : files) {
            Matcher name = NAME.matcher(file);
            if (name.matches()) {
                long first = Long.parseLong(name.group(1));
                segments.put(
                        first, new Segment(file, first, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
            }
        }
        return segments;
    }

    /** Returns the beginning of the name of the segment that starts with this write. */
    static String prefix(DatabaseFiles database, String generation, long first) {
        return database.name(DatabaseFiles.SEGMENTS, generation) + String.format(Locale.ROOT, "/%012d-", first);
    }

    /**
     * Uploads a file of the spool. Each attempt has a name of its own, because a failed request may still take effect.
     *
     * @return the state that the archive has reached
     */
    static Spool.Shipped upload(
            SpoolFile file, DataCipher cipher, Blobs blobs, DatabaseFiles database, String generation)
            throws SpoolFile.DamagedException {
        String name = prefix(database, generation, file.first())
                + String.format(
                        Locale.ROOT,
                        "%012d-%d-%08x",
                        file.last(),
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
        return new Spool.Shipped(generation, file.last(), lastUs, name);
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

    /**
     * Stores the segment's files, and passes its pieces to a visitor for as long as that returns true.
     *
     * @return false if the visitor has ended the reading
     */
    boolean read(SealedFiles files, Blobs blobs, Predicate<Piece> visitor) {
        try (DataInputStream in = new DataInputStream(files.open(name))) {
            for (int kind = in.read(); kind >= 0; kind = in.read()) {
                if (kind == FILE) {
                    readFile(in, blobs);
                } else if (kind != PIECE) {
                    throw new IOException("it has a record of the unknown kind " + kind);
                } else if (!visitor.test(Piece.decode(in.readNBytes(in.readInt())))) {
                    return false;
                }
            }
            return true;
        } catch (IOException | MalformedException | IllegalArgumentException e) {
            throw new IbidException(ErrorCode.STORE_CORRUPT, "the segment " + name + " cannot be decoded: " + e, e);
        }
    }

    private static void readFile(DataInputStream in, Blobs blobs) throws IOException {
        AttachmentId id = AttachmentId.of(in.readNBytes(AttachmentId.LENGTH));
        try (Blobs.Writing file = blobs.append()) {
            int length;
            while ((length = in.readInt()) > 0) {
                byte[] block = in.readNBytes(length);
                file.write(block, 0, block.length);
            }
            if (length == COMPLETE) {
                file.finish(id.toString());
            }
        }
    }
}
