package io.ibid.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Calls;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the reference and {@code hosts/wasm/README.md} equal to the calls of the Wasm host. */
@Tag("slow")
@Reads({"hosts/native/include/ibid-calls.md", "engine/calls/README.md", "hosts/wasm/README.md"})
class CallsPageTest {
    private static final Pattern ROW =
            Pattern.compile("^\\| `([a-zA-Z]+\\.[a-zA-Z]+)` \\| (?:request|watch) \\|", Pattern.MULTILINE);
    private static final Pattern NAME = Pattern.compile("`([a-zA-Z]+\\.[a-zA-Z*]+)`");
    private static final Pattern FIELD = Pattern.compile(
            "\\.(?:has|text|optionalText|texts|integer|bytes|flag|struct|get|put|with)\\(\\s*\"([a-zA-Z]+)\"|inArgument\\(\\w+, \"(\\w+)\"");

    /** The host does not dial this server before sync starts. */
    private static final Value.Struct OPTIONS = (Value.Struct) Json.parse("""
            {"callsVersion": %d, "databaseID": "shop", "connect": {"mode": "server", "url": "https://server.invalid"}}""".formatted(Calls.VERSION));

    private static String page(String path) throws IOException {
        return Files.readString(Checkout.ROOT.resolve(path));
    }

    private static List<String> rowsOf(String page) {
        return ROW.matcher(page).results().map(found -> found.group(1)).toList();
    }

    @Test
    void eachCallHasOneRow() throws IOException {
        String reference = page("hosts/native/include/ibid-calls.md");
        Set<String> nativeOnly = new TreeSet<>();
        String list = reference.substring(reference.indexOf("The Wasm lacks"), reference.indexOf("It adds [the calls"));
        NAME.matcher(list).results().forEach(found -> nativeOnly.add(found.group(1)));
        List<String> rows = new ArrayList<>(rowsOf(reference));
        rows.removeIf(call -> nativeOnly.contains(call) || nativeOnly.contains(call.replaceAll("\\..*", ".*")));
        rows.addAll(rowsOf(page("hosts/wasm/README.md")));
        try (TestEngine engine = new TestEngine(OPTIONS)) {
            assertThat(rows)
                    .containsExactlyInAnyOrderElementsOf(engine.page.calls().names());
        }
    }

    @Test
    void thePageNamesEveryFieldThatAHandlerReadsOrWrites() throws IOException {
        Set<String> fields = new TreeSet<>();
        for (String folder : List.of(
                "engine/calls/src/main/java/io/ibid/runtime/calls", "hosts/wasm/src/main/java/io/ibid/web/calls")) {
            try (Stream<Path> sources = Files.list(Checkout.ROOT.resolve(folder))) {
                for (Path source : sources.filter(Files::isRegularFile).toList()) {
                    FIELD.matcher(Files.readString(source))
                            .results()
                            .forEach(field -> fields.add(field.group(field.group(1) == null ? 2 : 1)));
                }
            }
        }
        String page = page("engine/calls/README.md")
                + page("hosts/native/include/ibid-calls.md")
                + page("hosts/wasm/README.md");
        assertThat(fields).hasSizeGreaterThan(50);
        assertThat(fields)
                .filteredOn(field -> !page.contains("`" + field + "`") && !page.contains('"' + field + '"'))
                .isEmpty();
    }

    @Test
    void theNpmPackageHasTheVersionOfTheEngine() {
        assertThat(Checkout.ROOT.resolve("sdks/js/src/protocol.ts"))
                .content()
                .contains("CALLS_VERSION = " + Calls.VERSION + ";");
    }
}
