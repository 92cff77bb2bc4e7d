package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cli.client.LocalStatementClient;
import io.ibid.cli.client.StatementClient;
import io.ibid.cli.results.OutputFormat;
import io.ibid.cli.shell.Shell;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Text stays text, on its way into a database and on its way to a terminal. */
class StoredTextTest {
    private static final String CONTROLS = "\u001b[31m\u009b\u007f\u202e";
    private static final String ESCAPED = "\\u001b[31m\\u009b\\u007f\\u202e";

    private final StatementClient client =
            new LocalStatementClient(OpenDatabase.open(DatabaseOptions.peer(null, "demo")));
    private final StringWriter output = new StringWriter();

    @AfterEach
    void close() {
        client.close();
    }

    private int shell(byte[] script) {
        PrintWriter writer = new PrintWriter(output);
        return Shell.script(new ByteArrayInputStream(script), writer, writer, client, OutputFormat.TABLE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM `X`",
                ".format json\nSELECT * FROM `X`",
                ".format json\nDELETE FROM `X`",
                "SELECT {'#operator': 'X', 'X': 1} AS plan",
                "INSERT INTO `X` DOCUMENTS ({'_id': 'X'})",
                "SELECT * FROM `X` USE INDEX 'X'",
                ".collections",
                ".format json\n.fields X",
                ".export - X"
            })
    void no_control_character_is_printed(String script) {
        shell(("INSERT INTO `X` DOCUMENTS ({'_id': 'X', 'X': ['X']});\n" + script)
                .replace("X`", CONTROLS + "`")
                .replace("'X'", "'" + CONTROLS + "'")
                .replace(" X", " " + CONTROLS)
                .getBytes(StandardCharsets.UTF_8));
        assertThat(output.toString().lines().skip(1).collect(Collectors.joining()))
                .contains(ESCAPED)
                .doesNotContainPattern("[\\p{Cc}\u202e]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void a_script_may_begin_with_a_byte_order_mark(Charset encoding) {
        assertThat(shell("\uFEFFSELECT 'café' AS n;\r\n".getBytes(encoding))).isZero();
        assertThat(output.toString()).contains("café");
    }

    @Test
    void a_script_in_windows_1252_runs_with_a_warning() {
        assertThat(shell("SELECT UPPER('café') AS n;".getBytes(StandardCharsets.ISO_8859_1)))
                .isZero();
        assertThat(output.toString()).contains("read as windows-1252, which gives \"café\"", "CAFÉ");
    }

    @Test
    void a_damaged_script_is_refused() {
        byte[] script = "\uFEFF\nINSERT INTO c DOCUMENTS ({'_id': 'caf?'});".getBytes(StandardCharsets.UTF_8);
        script[script.length - "?'});".length()] = (byte) 0xe9;
        assertThatThrownBy(() -> shell(script)).hasMessageContaining("line 2: the text is not valid UTF-8");
        assertThat(output.toString()).isEmpty();
    }
}
