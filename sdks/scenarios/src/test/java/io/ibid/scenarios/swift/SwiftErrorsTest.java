package io.ibid.scenarios.swift;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Reads the SDK's source, so that a new error code fails the default suite, which has no Swift. */
final class SwiftErrorsTest {
    private static final Pattern ROW = Pattern.compile("\"([^\"]+)\": \\(\\.(\\w+), \\.(\\w+)\\),");

    @Test
    void each_error_code_has_its_category_and_reason() throws IOException {
        String source = Files.readString(new SwiftSdk().sources().resolve("Sources/IbidSwift/DittoError.swift"));
        List<String> table = Files.readAllLines(Checkout.ROOT.resolve("hosts/native/error-codes.tsv"));

        assertThat(ROW.matcher(source).results())
                .map(row -> String.join("\t", row.group(1), row.group(2), row.group(3))
                        .toLowerCase(Locale.ROOT))
                .containsExactlyInAnyOrderElementsOf(table.stream()
                        .skip(1)
                        .map(row -> String.join("\t", List.of(row.split("\t")).subList(0, 3)))
                        .map(row -> row.toLowerCase(Locale.ROOT))
                        .toList());
    }
}
