package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.example.TwoPeers;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example in the README is the one that is compiled here, and it works as described. */
class ExampleTest {
    private static final Path SOURCE = Path.of("src", "test", "java", "io", "ibid", "example", "TwoPeers.java");

    @TempDir
    Path directory;

    @Test
    void the_readme_holds_exactly_the_example_that_is_compiled() throws IOException {
        String source = Files.readString(SOURCE);
        String quoted = source.substring(source.indexOf("import io.ibid.Ditto;"));
        assertThat(Files.readString(Path.of("../..", "README.md"))).contains("```java\n" + quoted + "```\n");
        assertThat(quoted.lines().filter(line -> !line.isBlank()).count()).isLessThanOrEqualTo(36);
    }

    @Test
    @Tag("slow")
    void the_example_prints_what_arrives_at_the_other_peer() throws Exception {
        String output = Command.java(TwoPeers.class, "-Dport=" + FreePort.choose())
                .in(directory)
                .output();

        assertThat(output).contains("The phone has {\"_id\":\"c1\",\"color\":\"blue\",\"engine\":{\"kw\":90}}");
    }
}
