package io.ibid.core.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.GeneratedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps docs/reference/errors.md equal to the codes that the engine, the HTTP API and the npm package raise. */
class ErrorsPageTest {
    private static final Pattern ROW_OF_PAGE = Pattern.compile("(?m)^\\| `([^`]+)`( \\| [^|\\n]+){2,} \\|$");
    private static final Pattern ROW_WITH_TYPE =
            Pattern.compile("(?m)^\\| `([^`]+)`(?: \\| [^|\\n]+){2} \\| `(\\w+)\\.(\\w+)` \\|$");
    private static final Pattern HTTP_FAILURE = Pattern.compile("new Failure\\(\\s*[\\w.()]+,\\s*\"([^\"]+)\"");
    private static final Pattern DECLARED_IN_JAVASCRIPT = Pattern.compile("(?m)^  '?([a-z/-]+)'?: '.*',$");

    @Test
    void the_page_has_one_row_with_a_cause_and_a_remedy_for_each_code_and_no_other() throws IOException {
        Set<String> raised = new TreeSet<>();
        Stream.of(ErrorCode.values()).map(ErrorCode::text).forEach(raised::add);
        raised.addAll(matches(HTTP_FAILURE, text("server/http/src/main/java")));
        raised.addAll(matches(HTTP_FAILURE, text("server/cluster/src/main/java")));
        raised.addAll(raisedInJavaScript());

        assertThat(matches(ROW_OF_PAGE, text("docs/reference/errors.md"))).containsExactlyInAnyOrderElementsOf(raised);
    }

    /** The tests of each SDK check its error types against that table. */
    @Test
    void the_table_for_the_sdks_is_generated_from_the_page() throws IOException {
        Stream<String> rows = ROW_WITH_TYPE
                .matcher(text("docs/reference/errors.md"))
                .results()
                .map(row -> String.join("\t", row.group(1), row.group(2), row.group(3)))
                .sorted();
        new GeneratedFile("hosts/native/error-codes.tsv", getClass())
                .check(Stream.concat(Stream.of("code\tcategory\treason"), rows).toList());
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
