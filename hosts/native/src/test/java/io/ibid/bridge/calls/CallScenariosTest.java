package io.ibid.bridge.calls;

import io.ibid.bridge.CPrograms;
import io.ibid.core.value.Value;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the scenarios that every host must pass. The npm package's {@code calls.test.mjs} runs them on the Wasm. */
@Tag("slow")
class CallScenariosTest {
    @TempDir
    private static Path programs;

    private static @Nullable Relay relay;

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.ibid.bridge.calls.CallScenario#all")
    void passes(Value.Struct scenario) {
        new CallScenario(directory).run(scenario, Connection.Direct::open);
    }

    @ParameterizedTest(name = "{0}")
    @Tag("long")
    @MethodSource("io.ibid.bridge.calls.CallScenario#withoutParts")
    void passesThroughTheHeader(Value.Struct scenario) throws Exception {
        if (relay == null) {
            relay = new Relay(CPrograms.SANITIZED, programs);
        }
        new CallScenario(directory).run(scenario, relay::open);
    }

    @AfterAll
    static void endRelay() throws Exception {
        if (relay != null) {
            relay.end();
        }
    }
}
