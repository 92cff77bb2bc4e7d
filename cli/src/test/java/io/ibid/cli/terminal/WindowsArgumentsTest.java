package io.ibid.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class WindowsArgumentsTest {
    @Test
    void a_line_splits_as_in_the_c_runtime() {
        assertThat(WindowsArguments.split(" dql\t\"SELECT * FROM 車\"  \"\" "))
                .containsExactly("dql", "SELECT * FROM 車", "");
        assertThat(WindowsArguments.split("--data=\"C:\\my till\\\\\" \\\\nas\\share\\"))
                .containsExactly("--data=C:\\my till\\", "\\\\nas\\share\\");
        assertThat(WindowsArguments.split("\"{\\\"a\\\": 1}\" \"{\"\"a\"\": 1}\""))
                .containsExactly("{\"a\": 1}", "{\"a\": 1}");
        assertThat(WindowsArguments.split("x\\\\\\\"y \"left open")).containsExactly("x\\\"y", "left open");
    }

    @Test
    void joined_arguments_split_into_themselves() {
        List<String> arguments = List.of("", "a b", "\"", "\"\"", "\\", "C:\\касса\\", "\\\"", "\\\\\" x", "a\\\n");

        assertThat(WindowsArguments.split(WindowsArguments.join(arguments))).isEqualTo(arguments);
    }
}
