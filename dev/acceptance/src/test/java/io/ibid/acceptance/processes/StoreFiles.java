package io.ibid.acceptance.processes;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files in which a database's storage keeps its data. */
final class StoreFiles {
    private StoreFiles() {}

    /** The table files of the database {@code demo} in a data folder. */
    static List<Path> tables(Path data) throws IOException {
        return files(data, "sst|table");
    }

    /** Its write-ahead logs that are not empty. */
    static List<Path> logs(Path data) throws IOException {
        return files(data, "wal");
    }

    /** The sorted files of a bulk write that is not committed yet. */
    static List<Path> bulkFiles(Path data) throws IOException {
        return files(data, "tmp").stream()
                .filter(file -> file.getFileName().toString().startsWith("bulk-"))
                .toList();
    }

    static long logBytes(Path data) throws IOException {
        long bytes = 0;
        for (Path log : logs(data)) {
            bytes += Files.size(log);
        }
        return bytes;
    }

    private static List<Path> files(Path data, String ending) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("demo/ditto_store"))) {
            return files.filter(file -> file.toString().matches(".*\\.(" + ending + ")"))
                    .filter(file -> file.toFile().length() > 0)
                    .sorted()
                    .toList();
        }
    }

    static void copy(Path data, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(data.relativize(file)));
            }
        }
    }

    /** Flips one bit in the middle of the place where the file holds these characters. */
    static void flipBit(Path file, String where) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        int at = text.indexOf(where);
        if (at < 0) {
            throw new AssertionError(file + " does not hold " + where);
        }
        flipBit(file, at + where.length() / 2);
    }

    private static void flipBit(Path file, int at) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(at);
            int old = bytes.read();
            bytes.seek(at);
            bytes.write(old ^ 0x10);
        }
    }
}
