package io.ibid.server.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.runtime.folder.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each file of a device in turn is damaged. Every time the device opens, ends equal to its server, and lists whatever
 * it has lost.
 */
@Tag("slow")
class FileSweepTest {
    private enum Harm {
        FLIPPED,
        /** Many flipped bits. A single one may be corrected, but these are not. */
        GARBLED,
        TRUNCATED,
        REMOVED,
        OLDER
    }

    @TempDir
    private Path root;

    @ParameterizedTest
    @Tag("long")
    @CsvSource({
        "ROCKSDB, false",
        "ROCKSDB, true",
        "SORTED_FILES, false",
        "SORTED_FILES, true",
        "ENCRYPTED, false",
        "ENCRYPTED, true"
    })
    void every_file(SweptShop.Store store, boolean isKilled) throws IOException {
        sweep(new SweptShop(root, store, isKilled), ".+", List.of(Harm.values()));
    }

    @ParameterizedTest
    @CsvSource({"ENCRYPTED, ibid_format|ibid_encryption|.*journal.*", "ROCKSDB, .*journal.*"})
    void a_few_files(SweptShop.Store store, String pattern) throws IOException {
        sweep(new SweptShop(root, store, true), pattern, List.of(Harm.GARBLED, Harm.OLDER));
    }

    private static void sweep(SweptShop shop, String pattern, List<Harm> harms) throws IOException {
        List<String> failures = new ArrayList<>();
        int trials = 0;
        int losses = 0;
        for (String name : names(shop.intact(), pattern)) {
            for (Harm harm : harms) {
                shop.reset();
                if (apply(harm, shop.till().resolve(name), shop.older().resolve(name))) {
                    trials++;
                    try {
                        boolean hasLost = shop.verify();
                        losses += hasLost ? 1 : 0;
                        assertThat(hasLost && !name.matches("ditto_(store|attachments).*"))
                                .as("work was lost with a file that holds none")
                                .isFalse();
                    } catch (RuntimeException | AssertionError e) {
                        failures.add(name + " " + harm + ": " + e);
                    }
                }
            }
        }
        System.out.println(trials + " trials, of which " + losses + " lost work and listed it");
        assertThat(trials).isPositive();
        assertThat(failures).isEmpty();
    }

    /** Directories too. */
    private static List<String> names(Path folder, String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.map(file -> folder.relativize(file).toString())
                    .filter(name -> name.matches(pattern))
                    .sorted()
                    .toList();
        }
    }

    /** Returns false if the harm would not change this file. */
    private static boolean apply(Harm harm, Path file, Path older) throws IOException {
        if (harm == Harm.REMOVED) {
            FileTree.delete(file);
            return true;
        }
        if (Files.isDirectory(file) || Files.size(file) == 0) {
            return false;
        }
        byte[] intact = Files.readAllBytes(file);
        int middle = usedBytes(intact) / 2;
        byte[] harmed = switch (harm) {
            case FLIPPED -> flipped(intact, middle, 1);
            case GARBLED -> flipped(intact, middle, 8);
            case TRUNCATED -> Arrays.copyOf(intact, middle);
            default -> Files.exists(older) ? Files.readAllBytes(older) : intact;
        };
        Files.write(file, harmed);
        return !Arrays.equals(harmed, intact);
    }

    /** A journal ends in zeros. */
    private static int usedBytes(byte[] content) {
        int length = content.length;
        while (length > 0 && content[length - 1] == 0) {
            length--;
        }
        return length;
    }

    private static byte[] flipped(byte[] content, int from, int count) {
        byte[] flipped = content.clone();
        for (int at = from; at < Math.min(from + count, content.length); at++) {
            flipped[at] ^= 4;
        }
        return flipped;
    }
}
