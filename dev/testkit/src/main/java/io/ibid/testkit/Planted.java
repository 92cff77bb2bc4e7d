package io.ibid.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipInputStream;

/** Searches files for strings that a test has planted. */
public final class Planted {
    private Planted() {}

    /**
     * Returns the files at or below {@code root} whose name or content has one of the ASCII strings. Also searches
     * inside ZIP and gzip files.
     */
    public static List<String> filesWith(Path root, String... strings) {
        File[] children = root.toFile().listFiles();
        if (children != null) {
            return Stream.of(children)
                    .flatMap(child -> filesWith(child.toPath(), strings).stream())
                    .toList();
        }
        try {
            String text = root.getFileName() + unpacked(root);
            return Stream.of(strings).anyMatch(text::contains) ? List.of(root.toString()) : List.of();
        } catch (NoSuchFileException deletedMeanwhile) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String unpacked(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(bytes);
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(bytes))) {
            while (zip.getNextEntry() != null) {
                zip.transferTo(all);
            }
        }
        if (file.toString().endsWith(".log.gz")) {
            try (InputStream gzip = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
                gzip.transferTo(all);
            }
        }
        return all.toString(ISO_8859_1);
    }
}
