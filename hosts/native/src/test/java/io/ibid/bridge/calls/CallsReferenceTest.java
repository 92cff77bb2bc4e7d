package io.ibid.bridge.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.TransportFields;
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
import org.junit.jupiter.api.io.TempDir;

/** Keeps {@code hosts/native/include/ibid-calls.md} equal to the calls of the native library. */
@Tag("slow")
@Reads({"hosts/native/src/main", "engine/calls/src/main"})
class CallsReferenceTest {
    private static final Pattern ROW =
            Pattern.compile("^\\| `([a-zA-Z]+\\.[a-zA-Z]+)` \\| (?:request|watch) \\|", Pattern.MULTILINE);
    private static final Pattern FIELD = Pattern.compile(
            "(?:\\.(?:has|text|optionalText|texts|integer|bytes|flag|struct|choice|get|put|with)\\(\\s*|(?:inArgument|Arguments\\.\\w+)\\(\\w+, )\"(\\w+)\"");

    private final String page = Files.readString(Checkout.ROOT.resolve("hosts/native/include/ibid-calls.md"));

    CallsReferenceTest() throws IOException {}

    @Test
    void thePageListsExactlyTheCallsOfTheLibrary(@TempDir Path directory) {
        Calls process = new Calls((client, id, kind, cbor) -> {});
        ProcessCalls.register(process, (work, done) -> {}, folder -> {});
        List<String> names = new ArrayList<>(List.of("database.open", "database.attach", "database.close"));
        names.addAll(process.names());
        try (TestClient client = new TestClient(directory, Value.Struct.EMPTY.with("hasTabs", Value.TRUE))) {
            names.addAll(client.host().callNames());
        }

        assertThat(ROW.matcher(page).results().map(row -> row.group(1))).containsExactlyInAnyOrderElementsOf(names);
        assertThat(page).contains("This is version " + Calls.VERSION + " of the calls");
    }

    @Test
    void thePageNamesEveryFieldThatAHandlerReadsOrWrites() throws IOException {
        Set<String> fields = new TreeSet<>();
        for (String folder : List.of(
                "hosts/native/src/main/java/io/ibid/bridge/calls",
                "engine/calls/src/main/java/io/ibid/runtime/calls")) {
            try (Stream<Path> sources = Files.list(Checkout.ROOT.resolve(folder))) {
                for (Path source : sources.filter(Files::isRegularFile).toList()) {
                    FIELD.matcher(Files.readString(source)).results().forEach(field -> fields.add(field.group(1)));
                }
            }
        }
        fields.removeAll(List.of("part", "earlier", "isStreamed", "machine")); // no caller of the library sees these

        assertThat(fields).hasSizeGreaterThan(50);
        assertThat(fields)
                .filteredOn(field -> !page.contains("`" + field + "`") && !page.contains('"' + field + '"'))
                .isEmpty();
    }

    @Test
    void thePageShowsTheDefaultsOfTheTransports() {
        int start = page.indexOf("{\"peerToPeer\"");
        assertThat(Json.parse(page.substring(start, page.indexOf("```", start))))
                .isEqualTo(TransportFields.of(Value.Struct.EMPTY).fields());
    }
}
