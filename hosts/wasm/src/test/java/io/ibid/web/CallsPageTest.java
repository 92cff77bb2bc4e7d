package io.ibid.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Calls;
import io.ibid.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps {@code docs/reference/calls.md} equal to the calls of the Wasm host. */
@Tag("slow")
class CallsPageTest {
    private static final Pattern ROW =
            Pattern.compile("^\\| `([a-zA-Z]+\\.[a-zA-Z]+)` \\| (?:request|watch) \\|", Pattern.MULTILINE);
    private static final Pattern NAME = Pattern.compile("`([a-zA-Z]+\\.[a-zA-Z]+)`");
    private static final Pattern FIELD = Pattern.compile(
            "\\.(?:has|text|optionalText|texts|integer|bytes|flag|struct|get|put|with)\\(\\s*\"([a-zA-Z]+)\"|inArgument\\(\\w+, \"(\\w+)\"");

    /** The host does not dial this server before sync starts. */
    private static final Value.Struct OPTIONS = (Value.Struct) Json.parse("""
            {"callsVersion": %d, "databaseID": "shop", "connect": {"mode": "server", "url": "https://server.invalid"}}""".formatted(Calls.VERSION));

    private static String hostsPage() throws IOException {
        return Files.readString(Checkout.ROOT.resolve("docs/internals/calls.md"));
    }

    private static String reference() throws IOException {
        return Files.readString(Checkout.ROOT.resolve("docs/reference/calls.md"));
    }

    /** Returns the calls of the Wasm's tables, and those that both hosts have. */
    private static List<String> callsIn(String page) {
        String section = page.substring(page.indexOf("\n## The Wasm\n"));
        String shared = section.substring(section.indexOf("Both hosts have"), section.indexOf("as specified above"));
        return Stream.concat(
                        ROW.matcher(section).results(), NAME.matcher(shared).results())
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void theWasmHostHasAllCallsOfThePage() throws IOException {
        try (TestEngine engine = new TestEngine(OPTIONS)) {
            assertThat(callsIn(reference()))
                    .containsExactlyInAnyOrderElementsOf(engine.page.calls().names());
        }
    }

    @Test
    void thePageNamesEveryFieldThatAHandlerReadsOrWrites() throws IOException {
        Set<String> fields = new TreeSet<>();
        for (String folder : List.of(
                "engine/runtime/src/main/java/io/ibid/runtime/calls", "hosts/wasm/src/main/java/io/ibid/web/calls")) {
            try (Stream<Path> sources = Files.list(Checkout.ROOT.resolve(folder))) {
                for (Path source : sources.toList()) {
                    FIELD.matcher(Files.readString(source))
                            .results()
                            .forEach(field -> fields.add(field.group(field.group(1) == null ? 2 : 1)));
                }
            }
        }
        String page = hostsPage() + reference();
        assertThat(fields).hasSizeGreaterThan(50);
        assertThat(fields)
                .filteredOn(field -> !page.contains("`" + field + "`"))
                .isEmpty();
    }

    @Test
    void theNpmPackageHasTheVersionOfTheEngine() {
        assertThat(Checkout.ROOT.resolve("sdks/js/src/protocol.ts"))
                .content()
                .contains("CALLS_VERSION = " + Calls.VERSION + ";");
    }
}
