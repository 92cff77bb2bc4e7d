package io.ibid.bridge.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.Checkout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;

/** One run of a scenario of {@code call-scenarios.json}. */
final class CallScenario {
    private final Map<String, TestClient.Sent> labelled = new HashMap<>();
    private final Path directory;

    CallScenario(Path directory) {
        this.directory = directory;
    }

    /** The header joins the parts of a result, which {@code LibraryTest} checks. */
    static Stream<Named<Value>> withoutParts() throws IOException {
        return all().filter(scenario -> !Json.write(scenario.getPayload()).contains("\"part\":"));
    }

    static Stream<Named<Value>> all() throws IOException {
        Value all = Json.parse(
                Files.readString(Checkout.ROOT.resolve("engine/calls/src/test/resources/call-scenarios.json")));
        return ((Value.Array) expanded(all))
                .elements().stream()
                        .filter(scenario -> !Devices.field(scenario, "host").equals(Value.of("wasm")))
                        .map(scenario -> Named.of(text((Value.Struct) scenario, "name"), scenario));
    }

    /** Replaces each {@code $repeat} by its string. */
    private static Value expanded(Value value) {
        if (value instanceof Value.Array(List<Value> elements)) {
            return new Value.Array(elements.stream().map(CallScenario::expanded).toList());
        }
        if (!(value instanceof Value.Struct struct)) {
            return value;
        }
        if (struct.get("$repeat") instanceof Value.Array(List<Value> parts)) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < parts.size(); i += 2) {
                text.repeat(((Value.Text) parts.get(i)).value(), (int) ((Value.Int) parts.get(i + 1)).value());
            }
            return Value.of(text.toString());
        }
        Value.Struct.Builder fields = Value.Struct.builder();
        for (int i = 0; i < struct.size(); i++) {
            fields.put(struct.name(i), expanded(struct.value(i)));
        }
        return fields.build();
    }

    private static String text(Value.Struct struct, String name) {
        return ((Value.Text) struct.get(name)).value();
    }

    void run(Value.Struct scenario, Connection.Opener opener) {
        Value.Struct options = scenario.get("options") instanceof Value.Struct given ? given : Value.Struct.EMPTY;
        TestClient client = new TestClient(directory, options, opener);
        try {
            for (Value element : ((Value.Array) scenario.get("steps")).elements()) {
                Value.Struct step = (Value.Struct) element;
                if (step.indexOf("reopen") >= 0) {
                    client.close();
                    client = new TestClient(directory, options, opener);
                } else {
                    perform(client, step);
                }
            }
        } finally {
            client.close();
        }
    }

    private void perform(TestClient client, Value.Struct step) {
        if (step.get("call") instanceof Value.Text(String method)) {
            String name = step.get("client") instanceof Value.Text(String given) ? given : "a";
            TestClient.Sent call = client.send(
                    name,
                    method,
                    step.get("with") instanceof Value.Struct arguments ? resolved(arguments) : Value.Struct.EMPTY);
            if (step.get("as") instanceof Value.Text(String label)) {
                labelled.put(label, call);
            }
            expect(call, step);
        } else if (step.get("await") instanceof Value.Text(String label)) {
            expect(callOf(label), step);
        } else if (step.get("pending") instanceof Value.Text(String label)) {
            assertThat(callOf(label).hasEnded()).as(label).isFalse();
        } else if (step.get("cancel") instanceof Value.Text(String label)) {
            callOf(label).cancel();
        } else {
            client.connection.disconnect(text(step, "disconnect"));
        }
    }

    private TestClient.Sent callOf(String label) {
        return Objects.requireNonNull(labelled.get(label), label);
    }

    private static void expect(TestClient.Sent call, Value.Struct step) {
        if (step.indexOf("event") >= 0) {
            call.event(step.get("event"));
        } else if (step.indexOf("reply") >= 0) {
            assertMatches(call.reply(), step.get("reply"), step);
        } else if (step.indexOf("error") >= 0) {
            assertMatches(call.error().get("code"), step.get("error"), step);
            if (step.indexOf("message") >= 0) {
                assertThat(text(call.error(), "message")).contains(text(step, "message"));
            }
        }
    }

    private static void assertMatches(Value found, Value pattern, Value step) {
        assertThat(TestClient.matches(found, pattern))
                .as("%s got %s", Json.write(step), Json.write(found))
                .isTrue();
    }

    /** Replaces references to earlier calls, and turns {@code $text} into bytes. */
    private Value resolved(Value value) {
        if (value instanceof Value.Text(String text) && text.startsWith("$")) {
            String[] path = text.substring(1).split("\\.", -1);
            Value found = path.length == 1
                    ? Value.of(callOf(path[0]).id)
                    : callOf(path[0]).reply();
            return path.length == 3 ? ((Value.Struct) found).get(path[2]) : found;
        }
        if (!(value instanceof Value.Struct struct)) {
            return value;
        }
        if (struct.get("$text") instanceof Value.Text(String text)) {
            return new Value.Binary(text.getBytes(StandardCharsets.UTF_8));
        }
        Value.Struct.Builder fields = Value.Struct.builder();
        for (int i = 0; i < struct.size(); i++) {
            fields.put(struct.name(i), resolved(struct.value(i)));
        }
        return fields.build();
    }
}
