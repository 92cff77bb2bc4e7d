package io.ibid.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A file of the manual that a test generates, wholly or between markers. The test fails while the file is outdated, and
 * rewrites it if the property {@code ibid.regenerate} is true.
 *
 * @param path relative to {@link Checkout#ROOT}
 * @param test the generator, whose name {@link #REWRITE_COMMAND} must match
 */
@Reads({}) // ./ibid test finds the path where the constructor is called
public record GeneratedFile(String path, Class<?> test) {
    private static final String REWRITE_COMMAND = "mvn -Dfast -pl cli -am test -Dtest='*ReferenceTest,*ChartTest'"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dibid.regenerate=true";

    private static final String BEGIN = "<!-- BEGIN GENERATED ";
    private static final String END = "<!-- END GENERATED -->";
    private static final Pattern PART = Pattern.compile(BEGIN + "([\\w-]+).*?" + END, Pattern.DOTALL);

    /** Returns the lines of a Markdown table. Each row is a list of cells. */
    public static List<String> table(List<String> header, List<List<String>> rows) {
        List<String> lines = new ArrayList<>(List.of(row(header), "|---".repeat(header.size()) + "|"));
        rows.forEach(cells -> lines.add(row(cells)));
        return lines;
    }

    private static String row(List<String> cells) {
        return cells.stream().map(cell -> cell.replace("|", "\\|")).collect(Collectors.joining(" | ", "| ", " |"));
    }

    /** Checks a page whose only generated part is a table. */
    public void checkTable(List<String> header, List<List<String>> rows) throws IOException {
        checkParts(Map.of("table", table(header, rows)));
    }

    /** Checks that the page marks exactly the parts of these names, and that each has its lines. */
    public void checkParts(Map<String, List<String>> parts) throws IOException {
        String page = read();
        List<String> marked =
                PART.matcher(page).results().map(part -> part.group(1)).sorted().toList();
        List<String> needed = parts.keySet().stream().sorted().toList();
        if (!marked.equals(needed)) {
            throw new AssertionError(path + " marks the parts " + marked + ", but needs " + needed
                    + ". Mark the place of each with the lines " + BEGIN + "name --> and " + END + ", and run:\n"
                    + REWRITE_COMMAND);
        }
        String generated = PART.matcher(page)
                .replaceAll(part -> Matcher.quoteReplacement(
                        withMarkers(part.group(1), parts.getOrDefault(part.group(1), List.of()))));
        checkText(generated);
    }

    /** Checks the whole file. */
    public void check(List<String> lines) throws IOException {
        checkText(String.join("\n", lines) + "\n");
    }

    private void checkText(String generated) throws IOException {
        if (Boolean.getBoolean("ibid.regenerate")) {
            Files.writeString(Checkout.ROOT.resolve(path), generated);
        } else if (!read().equals(generated)) {
            throw new AssertionError(path + " differs from the source from which " + test.getSimpleName()
                    + " generates it. Make your change in that source, and run:\n" + REWRITE_COMMAND);
        }
    }

    private String read() throws IOException {
        return Files.readString(Checkout.ROOT.resolve(path)).replace("\r\n", "\n");
    }

    private String withMarkers(String name, List<String> lines) {
        return BEGIN + name + " by " + test.getSimpleName() + " -->\n\n" + String.join("\n", lines) + "\n\n" + END;
    }
}
