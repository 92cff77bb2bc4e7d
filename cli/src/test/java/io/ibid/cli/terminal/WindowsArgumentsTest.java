package io.ibid.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cli.Main;
import io.ibid.testkit.Command;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WindowsArgumentsTest {
    @Test
    void a_line_splits_as_in_the_c_runtime() {
        assertThat(WindowsArguments.split(" dql\t\"SELECT * FROM 車\"  \"\" "))
                .containsExactly("dql", "SELECT * FROM 車", "");
        assertThat(WindowsArguments.split("--data=\"C:\\my till\\\\\" \\\\nas\\share\\"))
                .containsExactly("--data=C:\\my till\\", "\\\\nas\\share\\");
        assertThat(WindowsArguments.split("\"{\\\"a\\\": 1}\" \"{\"\"a\"\": 1}\""))
                .containsExactly("{\"a\": 1}", "{\"a\": 1}");
        assertThat(WindowsArguments.split("x\\\\\\\"y \"Ann's till\"\\a")).containsExactly("x\\\"y", "Ann's till\\a");
    }

    @Test
    void joined_arguments_split_into_themselves() {
        List<String> arguments = List.of("", "a b", "\"", "\"\"", "\\", "C:\\касса\\", "\\\"", "\\\\\" x", "a\\\n");

        assertThat(WindowsArguments.split(WindowsArguments.join(arguments))).isEqualTo(arguments);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"",
                "\"DELETE FROM cars",
                "\"DELETE FROM cars \r",
                "\"UPDATE cars SET color = \"\"red\"\"",
                "\"UPDATE cars SET color = \\\"red\\\"",
                "\"UPDATE cars SET color = \"red\"",
                "\"UPDATE cars SET wheel = '17\"'",
                "\"UPDATE cars SET wheels = ['17\"'] ",
                "\"UPDATE cars SET maker = \\\"A", // cmd.exe takes the & of \"A&B\" to be outside the quotes
                "--args=\"{",
                "--data \"C:\\my till\\\""
            })
    void a_truncated_line_is_rejected_without_being_quoted(String end) {
        assertThatThrownBy(() -> WindowsArguments.split("dql --api-key hunter2 " + end))
                .hasMessageContainingAll("closing quote", "ibid shell")
                .hasMessageNotContaining("hunter2");
    }

    @Tag("slow")
    @Test
    void a_truncated_statement_does_not_run(@TempDir Path folder) throws Exception {
        String start = WindowsArguments.join(List.of("dql", "--data", folder.toString()));

        Command.Result result = Command.java(Main.class, "-XX:TieredStopAtLevel=1")
                .with(WindowsArguments.VARIABLE, start + " \"INSERT INTO cars DOCUMENTS ({'_id': 1})")
                .run();

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.output()).contains("error: ", "ibid shell").doesNotContain("Exception");
        assertThat(folder).isEmptyDirectory();
    }
}
