package io.ibid.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A file of the checkout that a test generates, wholly or in part. The test fails while the file is outdated, and
 * rewrites it if the property {@code ibid.regenerate} is true.
 *
 * @param path relative to {@link Checkout#ROOT}
 */
@Reads({}) // ./ibid test finds the path where the constructor is called
public record GeneratedFile(String path, Class<?> test) {
    /** Checks the rows of the Markdown table that has this first line. Each row is a list of cells. */
    public void checkTable(String header, List<List<String>> rows) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(Checkout.ROOT.resolve(path)));
        if (!lines.contains(header)) {
            throw new AssertionError(path + " has no table that begins with " + header);
        }
        int first = lines.indexOf(header) + 2;
        while (first < lines.size() && lines.get(first).startsWith("|")) {
            lines.remove(first);
        }
        lines.addAll(first, rows.stream().map(GeneratedFile::row).toList());
        check(lines);
    }

    private static String row(List<String> cells) {
        return cells.stream().map(cell -> cell.replace("|", "\\|")).collect(Collectors.joining(" | ", "| ", " |"));
    }

    /** Checks the whole file. */
    public void check(List<String> lines) throws IOException {
        Path file = Checkout.ROOT.resolve(path);
        if (Boolean.getBoolean("ibid.regenerate")) {
            Files.writeString(file, String.join("\n", lines) + "\n");
        } else if (!Files.readAllLines(file).equals(lines)) {
            Path module = Checkout.ROOT.relativize(Path.of("").toAbsolutePath());
            throw new AssertionError(path + " differs from the source from which " + test.getSimpleName()
                    + " generates it. Make your change in that source, and run:\nmvn -Dfast -pl " + module
                    + " -am test -Dtest="
                    + test.getSimpleName() + " -Dsurefire.failIfNoSpecifiedTests=false -Dibid.regenerate=true");
        }
    }
}
