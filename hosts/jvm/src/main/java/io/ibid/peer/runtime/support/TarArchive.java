package io.ibid.peer.runtime.support;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.Arrays;

/**
 * Builds a POSIX ustar archive in memory. It holds regular files with short ASCII names, readable by their owner only.
 */
final class TarArchive {
    private static final int BLOCK_BYTES = 512;

    // Offsets of the header's fields.
    private static final int NAME = 0;
    private static final int MODE = 100;
    private static final int USER = 108;
    private static final int GROUP = 116;
    private static final int SIZE = 124;
    private static final int MODIFIED = 136;
    private static final int CHECKSUM = 148;
    private static final int TYPE = 156;
    private static final int MAGIC = 257;
    private static final int VERSION = 263;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final Instant modified;

    TarArchive(Instant modified) {
        this.modified = modified;
    }

    void add(String name, byte[] content) {
        out.writeBytes(header(name, content.length));
        out.writeBytes(content);
        out.writeBytes(new byte[Math.floorMod(-content.length, BLOCK_BYTES)]);
    }

    /** Ends the archive with its two empty blocks, and returns it. */
    byte[] finish() {
        out.writeBytes(new byte[2 * BLOCK_BYTES]);
        return out.toByteArray();
    }

    private byte[] header(String name, int size) {
        byte[] header = new byte[BLOCK_BYTES];
        put(header, NAME, name);
        put(header, MODE, "0000600");
        put(header, USER, "0000000");
        put(header, GROUP, "0000000");
        put(header, SIZE, "%011o".formatted(size));
        put(header, MODIFIED, "%011o".formatted(modified.getEpochSecond()));
        put(header, TYPE, "0");
        put(header, MAGIC, "ustar");
        put(header, VERSION, "00");
        // The checksum counts its own field as blanks.
        Arrays.fill(header, CHECKSUM, TYPE, (byte) ' ');
        int sum = 0;
        for (byte octet : header) {
            sum += octet;
        }
        put(header, CHECKSUM, "%06o\0".formatted(sum));
        return header;
    }

    private static void put(byte[] header, int offset, String field) {
        System.arraycopy(field.getBytes(US_ASCII), 0, header, offset, field.length());
    }
}
