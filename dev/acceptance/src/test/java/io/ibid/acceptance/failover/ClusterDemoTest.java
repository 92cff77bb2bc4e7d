package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.Launched;
import io.ibid.acceptance.processes.Child;
import io.ibid.testkit.Command;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterDemoTest {
    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void the_demo_finds_every_write_after_killing_the_leader() throws Exception {
        List<String> command = Launched.ibid("-Djava.io.tmpdir=" + folder);
        command.addAll(List.of("demo", "--cluster", "--once"));
        String output = Command.of(command).output();

        assertThat(output).contains("kill -9", "writes resumed", "each exactly once", "all replicas agree");
        assertThat(folder).isDirectoryNotContaining("glob:**/ibid-demo-*");
    }

    @Test
    void the_options_of_the_other_demo_are_refused() throws Exception {
        Child.Ended demo = Child.run(folder, "demo", "--cluster", "--peers=4");

        assertThat(demo.code()).isEqualTo(2);
        assertThat(demo.err()).contains("--peers cannot be used with --cluster");
    }
}
