package io.ibid.bridge.arm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bridge.CTarget;
import io.ibid.bridge.calls.CTargetSuite;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scenarios and the C programs' cases, under qemu. */
@Tag("long")
class ArmHeaderTest extends CTargetSuite {
    @Override
    protected CTarget target() {
        return ArmTarget.require();
    }

    /** The other cases read or limit the state of the process, which is qemu's own. */
    @ParameterizedTest
    @ValueSource(strings = {"floating_point", "closed_before_the_start", "closed_after_the_start"})
    void passesTheProcessCase(String name, @TempDir Path folder) throws Exception {
        Path program = target().compile(ArmTarget.TEST_C.resolve("process_test.c"), folder.resolve("process_test"));
        Path errors = folder.resolve("stderr");
        Command.Result result = target().command(program)
                .arguments(name, FreePort.choose())
                .in(folder)
                .errorsTo(errors)
                .run();
        assertThat(result).as(Files.readString(errors)).isEqualTo(new Command.Result(0, ""));
    }
}
