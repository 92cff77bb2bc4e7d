package io.ibid.bridge.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code container.c} on control groups in a folder. */
@Tag("slow")
class ContainerLimitsTest {
    private static Path program;

    @TempDir
    private Path root;

    @BeforeAll
    static void compile(@TempDir Path folder) throws Exception {
        Path sources = ImageScripts.FOLDER.resolve("src/c");
        program = folder.resolve("limits");
        Command.of(Programs.require("gcc"), "-std=c23", "-Wall", "-Wextra", "-Werror", "-I" + sources, "-o", program)
                .arguments(sources.resolve("container.c"), ImageScripts.TEST_C.resolve("limits.c"))
                .output();
    }

    /** Returns the bytes and the processors, given pairs of a file below the groups' root and its text. */
    private String limits(String groups, String... files) throws Exception {
        Files.writeString(Files.createDirectories(root.resolve("proc/self")).resolve("cgroup"), groups);
        for (int i = 0; i < files.length; i += 2) {
            Path file = root.resolve("sys/fs/cgroup").resolve(files[i]);
            Files.createDirectories(file.getParent());
            Files.writeString(file, files[i + 1] + "\n");
        }
        return Command.of(program, root).output();
    }

    @Test
    void a_machine_without_groups_or_limits_has_none() throws Exception {
        assertThat(Command.of(program, root).output()).isEqualTo("-1 -1");
        assertThat(limits("nonsense\n0::/\n", "memory.max", "max", "cpu.max", "max 100000"))
                .isEqualTo("-1 -1");
        assertThat(limits("2:cpu:/\n", "cpu/cpu.cfs_quota_us", "-1", "cpu/cpu.cfs_period_us", "100000"))
                .isEqualTo("-1 -1");
    }

    @Test
    void the_lowest_limit_of_a_group_and_its_parents_counts() throws Exception {
        assertThat(limits(
                        "0::/shop/till\n",
                        "shop/till/memory.max",
                        "2000",
                        "shop/memory.max",
                        "1000",
                        "shop/till/cpu.max",
                        "150000 100000",
                        "cpu.max",
                        "400000 100000"))
                .isEqualTo("1000 2");
    }

    @Test
    void version_1_has_the_containers_group_in_place_of_the_root() throws Exception {
        assertThat(limits(
                        "5:memory:/docker/abc\n3:cpuset:/other\n2:cpu,cpuacct:/docker/abc\n",
                        "memory/memory.limit_in_bytes",
                        "3000",
                        "cpu/cpu.cfs_quota_us",
                        "300000",
                        "cpu/cpu.cfs_period_us",
                        "100000"))
                .isEqualTo("3000 3");
    }
}
