package io.ibid.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandTest {
    @Test
    void a_command_controls_the_streams_of_its_program(@TempDir Path folder) throws Exception {
        Command command =
                Command.shell("cat; echo $WORD >&2; exit 3").reading("in ").with("WORD", "error");

        assertThat(command.run()).isEqualTo(new Command.Result(3, "in error\n"));
        assertThat(command.errorsTo(folder.resolve("errors")).run().output()).isEqualTo("in ");
        assertThat(folder.resolve("errors")).hasContent("error");
    }

    @Test
    void a_program_that_fails_fails_the_test_with_its_output() {
        assertThatThrownBy(Command.shell("echo $((6 * 7)); false")::output)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("exited with 1", "42");
    }
}
