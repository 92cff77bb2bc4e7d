package io.ibid.core.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.GeneratedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Generates the tables of docs/reference/errors.md from the files {@code error-codes.tsv} of the engine, the HTTP API
 * and the npm package. Their causes and remedies are Markdown, with links that are relative to that page. The tests of
 * each SDK check its error types against the engine's file.
 */
class ErrorsReferenceTest {
    private static final String ENGINE_CODES = "hosts/native/error-codes.tsv";
    private static final String HTTP_CODES = "server/http/error-codes.tsv";
    private static final String JAVASCRIPT_CODES = "sdks/js/error-codes.tsv";

    private static final Pattern HTTP_FAILURE = Pattern.compile("new Failure\\(\\s*[\\w.()]+,\\s*\"([^\"]+)\"");
    private static final Pattern DECLARED_IN_JAVASCRIPT = Pattern.compile("(?m)^  '?([a-z/-]+)'?: '.*',$");

    @Test
    void the_files_list_exactly_the_codes_that_are_raised() throws IOException {
        Set<String> raised = new TreeSet<>();
        Stream.of(ErrorCode.values()).map(ErrorCode::text).forEach(raised::add);
        raised.addAll(matches(HTTP_FAILURE, text("server/http/src/main/java")));
        raised.addAll(matches(HTTP_FAILURE, text("server/cluster/src/main/java")));
        raised.addAll(raisedInJavaScript());

        List<String> listed = new ArrayList<>();
        for (String file : List.of(ENGINE_CODES, HTTP_CODES, JAVASCRIPT_CODES)) {
            rows(file).forEach(row -> listed.add(row.get("code")));
        }
        assertThat(listed).containsExactlyInAnyOrderElementsOf(raised);
    }

    @Test
    void the_page_has_the_cause_and_the_remedy_of_each_code() throws IOException {
        Map<String, List<String>> parts = new HashMap<>();
        rows(ENGINE_CODES).stream()
                .collect(Collectors.groupingBy(row -> row.get("section")))
                .forEach((section, rows) -> parts.put(section, table(rows, "Code", "Cause", "Remedy", "Type")));
        parts.put("http", table(rows(HTTP_CODES), "Code", "Status", "Cause", "Remedy"));
        parts.put("javascript", table(rows(JAVASCRIPT_CODES), "Code", "Cause", "Remedy"));

        new GeneratedFile("docs/reference/errors.md", getClass()).checkParts(parts);
    }

    private static List<String> table(List<Map<String, String>> rows, String... headings) {
        return GeneratedFile.table(
                List.of(headings),
                rows.stream()
                        .map(row -> Stream.of(headings)
                                .map(heading -> cell(row, heading))
                                .toList())
                        .toList());
    }

    private static String cell(Map<String, String> row, String heading) {
        return switch (heading) {
            case "Code" -> "`" + row.get("code") + "`";
            case "Type" -> "`" + row.get("category") + "." + row.get("reason") + "`";
            default -> row.get(heading.toLowerCase(Locale.ROOT));
        };
    }

    /** Returns each row's cells by the names in the file's first line, and checks that none is empty. */
    private static List<Map<String, String>> rows(String file) throws IOException {
        List<String> lines = text(file).lines().toList();
        String[] columns = lines.get(0).split("\t", -1);
        List<Map<String, String>> rows = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            String[] cells = line.split("\t", -1);
            assertThat(cells).as("a row of %s", file).hasSameSizeAs(columns).noneMatch(String::isBlank);
            Map<String, String> row = new HashMap<>();
            for (int i = 0; i < columns.length; i++) {
                row.put(columns[i], cells[i]);
            }
            rows.add(row);
        }
        return rows;
    }

    /** The package also declares codes of Ditto that it never uses. */
    private static List<String> raisedInJavaScript() throws IOException {
        String uses = DECLARED_IN_JAVASCRIPT.matcher(text("sdks/js/src")).replaceAll("");
        return matches(DECLARED_IN_JAVASCRIPT, text("sdks/js/src/errors.ts")).stream()
                .filter(code -> uses.contains("'" + code + "'"))
                .toList();
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    /** Returns the text of a file, or of all files in a folder. */
    private static String text(String path) throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(Checkout.ROOT.resolve(path))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }
}
