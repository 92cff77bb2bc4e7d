package io.ibid.server.audit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.value.Value;
import io.ibid.runtime.encryption.DataCipher;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Collects the newest entries of several files. It reads each file from its newest entry backwards, and stops when
 * older entries cannot enter the page. An instance is used once.
 */
final class AuditPage {
    private static final int BLOCK_BYTES = 64 << 10;

    /** The field of an entry's id. No variable text follows it in a line, so it can be found without parsing. */
    private static final String ID = "\"id\":";

    private final int limit;
    private final long before;
    private final TreeMap<Long, Value> entries = new TreeMap<>();

    /**
     * Creates an empty page.
     *
     * @param before only entries with a lower id are collected
     */
    AuditPage(int limit, long before) {
        this.limit = limit;
        this.before = before;
    }

    /** Adds the entries of a file that has its newest entry last. The file need not exist. */
    void addFromEnd(Path file, DataCipher cipher, Predicate<Value.Struct> filter) throws IOException {
        if (!Files.isRegularFile(file)) {
            return;
        }
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            // A block may end within a character, so it is split into lines as Latin-1.
            String rest = "";
            for (long end = channel.size(); end > 0; end -= BLOCK_BYTES) {
                long start = Math.max(0, end - BLOCK_BYTES);
                String[] lines = (read(channel, start, end) + rest).split("\n", -1);
                for (int i = lines.length - 1; i >= (start == 0 ? 0 : 1); i--) {
                    String stored = new String(lines[i].getBytes(ISO_8859_1), UTF_8);
                    if (!add(AuditFile.open(file, cipher, stored), filter)) {
                        return;
                    }
                }
                rest = lines[0];
            }
        }
    }

    private static String read(SeekableByteChannel channel, long start, long end) throws IOException {
        ByteBuffer block = ByteBuffer.allocate((int) (end - start));
        channel.position(start);
        while (block.hasRemaining()) {
            if (channel.read(block) < 0) {
                throw new IOException("a file has become shorter");
            }
        }
        return new String(block.array(), ISO_8859_1);
    }

    /** Adds the entries of a file that has its newest entry first. */
    void addFromStart(Path file, DataCipher cipher) throws IOException {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(Files.newInputStream(file), UTF_8))) {
            String line = lines.readLine();
            while (line != null && add(AuditFile.open(file, cipher, line), entry -> true)) {
                line = lines.readLine();
            }
        }
    }

    /** Returns false once older entries cannot enter the page. */
    private boolean add(String line, Predicate<Value.Struct> filter) {
        Value.Struct entry = peekId(line) < before ? AuditFile.parse(line) : null;
        if (entry == null || !(entry.get("id") instanceof Value.Int(long id))) {
            return true;
        }
        if (entries.size() == limit && id < entries.firstKey()) {
            return false;
        }
        if (filter.test(entry)) {
            entries.put(id, withoutGeneration(entry));
            if (entries.size() > limit) {
                entries.pollFirstEntry();
            }
        }
        return true;
    }

    private static long peekId(String line) {
        long id = 0;
        for (int i = line.lastIndexOf(ID) + ID.length(); i < line.length() && Character.isDigit(line.charAt(i)); i++) {
            id = 10 * id + (line.charAt(i) - '0');
        }
        return id;
    }

    private static Value withoutGeneration(Value.Struct entry) {
        Value.Struct.Builder shown = Value.Struct.builder();
        for (int i = 0; i < entry.size(); i++) {
            if (!entry.name(i).equals(AuditFolder.GENERATION)) {
                shown.put(entry.name(i), entry.value(i));
            }
        }
        return shown.build();
    }

    /** Returns the entries, oldest first. */
    List<Value> entries() {
        return List.copyOf(entries.values());
    }
}
