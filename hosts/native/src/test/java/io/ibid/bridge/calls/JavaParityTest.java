package io.ibid.bridge.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoTransaction;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the scenarios with {@code alsoJava} through the Java SDK, which must have the same outcomes as the hosts. */
@Tag("slow")
class JavaParityTest {
    private final Map<String, CompletableFuture<Value>> labelled = new HashMap<>();
    private final CompletableFuture<DittoTransaction.Result<Boolean>> decision = new CompletableFuture<>();

    @TempDir
    private Path directory;

    static Stream<Named<Value>> scenarios() throws IOException {
        return CallScenario.all()
                .filter(scenario ->
                        Devices.field(scenario.getPayload(), "alsoJava").equals(Value.TRUE));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scenarios")
    void passes(Value.Struct scenario) throws Exception {
        DittoConfig config = new DittoConfig.Builder("shop")
                .persistenceDirectory(directory.toFile())
                .build();
        Ditto ditto = DittoFactory.create(config);
        try {
            for (Value element : ((Value.Array) scenario.get("steps")).elements()) {
                Value.Struct step = (Value.Struct) element;
                if (step.indexOf("reopen") >= 0) {
                    ditto.close();
                    ditto = DittoFactory.create(config);
                } else {
                    perform(ditto, step);
                }
            }
        } finally {
            ditto.close();
        }
    }

    private void perform(Ditto ditto, Value.Struct step) throws Exception {
        if (step.get("pending") instanceof Value.Text(String label)) {
            assertThat(labelled.get(label)).isNotDone();
            return;
        }
        CompletableFuture<Value> outcome;
        try {
            outcome = step.get("await") instanceof Value.Text(String label)
                    ? Objects.requireNonNull(labelled.get(label))
                    : call(ditto, text(step, "call"), (Value.Struct) step.get("with"));
        } catch (DittoException e) {
            assertThat(Value.of(e.getCode())).as(e.getMessage()).isEqualTo(step.get("error"));
            return;
        }
        assertThat(step.indexOf("error")).as("the call must fail").isNegative();
        if (step.get("as") instanceof Value.Text(String label)) {
            labelled.put(label, outcome);
        }
        if (step.indexOf("reply") >= 0) {
            Value reply = outcome.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
            assertThat(TestClient.matches(reply, step.get("reply")))
                    .as("%s got %s", Json.write(step), Json.write(reply))
                    .isTrue();
        }
    }

    private CompletableFuture<Value> call(Ditto ditto, String method, Value.Struct with) throws DittoException {
        CompletableFuture<Value> reply = new CompletableFuture<>();
        switch (method) {
            case "device.set" -> ditto.setDeviceName(text(with, "name"));
            case "device.get" -> reply.complete(field("name", Value.of(ditto.getDeviceName())));
            case "presence.set" -> ditto.presence.setPeerMetadataJsonString(text(with, "metadataJson"));
            case "presence.get" ->
                reply.complete(field("metadataJson", Value.of(ditto.presence.getPeerMetadataJsonString())));
            case "presence.graph" ->
                reply.complete(Value.of(ditto.presence.getGraph().toJson()));
            case "smallPeerInfo.set" -> ditto.smallPeerInfo.setMetadataJsonString(text(with, "metadataJson"));
            case "smallPeerInfo.get" ->
                reply.complete(field("metadataJson", Value.of(ditto.smallPeerInfo.getMetadataJsonString())));
            case "transaction.commit" -> decision.complete(DittoTransaction.Result.commit(true));
            case "transaction.begin" -> {
                ditto.getStore().transaction(transaction -> {
                    reply.complete(Value.TRUE);
                    return decision;
                });
                return reply;
            }
            case "store.execute" -> {
                return ditto.getStore()
                        .executeRaw(text(with, "query"))
                        .thenApply(result -> field(
                                "rows",
                                new Value.Array(result.getItems().stream()
                                        .map(item -> Json.parse(item.getJsonString()))
                                        .toList())))
                        .toCompletableFuture();
            }
            default -> throw new AssertionError("no counterpart of " + method);
        }
        reply.complete(Value.NULL);
        return reply;
    }

    private static Value field(String name, Value value) {
        return Value.Struct.EMPTY.with(name, value);
    }

    private static String text(Value.Struct struct, String name) {
        return ((Value.Text) struct.get(name)).value();
    }
}
