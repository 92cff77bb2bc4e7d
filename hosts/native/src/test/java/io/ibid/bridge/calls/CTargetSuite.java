package io.ibid.bridge.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bridge.CPrograms;
import io.ibid.bridge.CTarget;
import io.ibid.core.value.Value;
import io.ibid.testkit.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the call scenarios and the cases of {@code header_test.c} on the build of the library that a subclass names. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class CTargetSuite {
    private Path programs;
    private Path headerTest;
    private @Nullable Relay relay;

    /** May abort the suite with a failed assumption. */
    protected abstract CTarget target() throws Exception;

    protected List<String> headerCases() {
        return List.of(
                "bad_input", "threads", "small_stacks", "signals", "folder_in_utf8", "fork_and_exit", "full_heap");
    }

    @BeforeAll
    protected void compile(@TempDir Path folder) throws Exception {
        programs = folder;
        headerTest =
                target().compile(CPrograms.MODULE.resolve("src/test/c/header_test.c"), folder.resolve("header_test"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.ibid.bridge.calls.CallScenario#withoutParts")
    protected void passesTheScenario(Value.Struct scenario, @TempDir Path directory) throws Exception {
        if (relay == null) {
            relay = new Relay(target(), programs);
        }
        new CallScenario(directory).run(scenario, relay::open);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("headerCases")
    protected void passesTheHeaderCase(String name, @TempDir Path folder) throws Exception {
        Path errors = folder.resolve("stderr");
        Command.Result result = target().command(headerTest)
                .arguments(name)
                .in(folder)
                .errorsTo(errors)
                .run();
        assertThat(result).as(Files.readString(errors)).isEqualTo(new Command.Result(0, ""));
    }

    @AfterAll
    protected void endRelay() throws Exception {
        if (relay != null) {
            relay.end();
        }
    }
}
