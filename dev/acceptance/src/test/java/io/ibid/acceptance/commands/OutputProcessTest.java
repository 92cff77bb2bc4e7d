package io.ibid.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.ibid.acceptance.Launched;
import io.ibid.testkit.Command;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands whose output cannot be written. */
@Tag("slow")
class OutputProcessTest {
    @TempDir
    private Path folder;

    private record Ended(int code, String err) {}

    private Ended run(String redirection) throws IOException, InterruptedException {
        Path err = folder.resolve("err");
        List<String> command = new ArrayList<>(List.of("bash", "-c", "\"$@\" " + redirection, "bash"));
        command.addAll(Launched.ibid("-Xmx64m", "-XX:+UseSerialGC"));
        command.addAll(
                List.of("dql", "SELECT 1", "--data", folder.resolve("data").toString()));
        int code = Command.of(command).errorsTo(err).start().waitFor();
        return new Ended(code, Files.readString(err));
    }

    @Test
    @Tag("long")
    void a_full_disk_is_an_error() throws Exception {
        assumeThat(new File("/dev/full")).exists();
        Ended ended = run("> /dev/full");
        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.err()).startsWith("error: cannot write the output: ").hasLineCount(1);
    }

    @Test
    void a_reader_that_has_enough_is_none() throws Exception {
        assertThat(run("| true; exit ${PIPESTATUS[0]}")).isEqualTo(new Ended(141, ""));
    }
}
