package io.ibid.cli.selftest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoFactory;
import io.ibid.cli.Main;
import io.ibid.testkit.Command;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.SynchronousQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SelfTestTest {
    @TempDir
    private Path folder;

    private final StringWriter output = new StringWriter();

    @Test
    @Tag("long")
    void both_stores_pass() throws Exception {
        String report = Command.java(Main.class, "-XX:TieredStopAtLevel=1")
                .arguments("doctor", "--self-test", "--format=json")
                .in(folder)
                .output();

        assertThat(report)
                .hasLineCount(1)
                .contains("\"healthy\":true", "\"store\":\"rocksdb\"", "\"store\":\"sorted-files\"");
        assertThat(report.split("\"result\":\"ok\"", -1)).hasSize(13 + 1);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    @Tag("slow")
    void a_store_that_cannot_open_fails_with_a_remedy_while_the_other_passes() throws Exception {
        Path data = Files.createDirectory(folder.resolve("RocksDB rejects 🚗"));
        Path own = Files.writeString(data.resolve("own.txt"), "mine");

        assertThat(run("doctor", "--self-test", "--data", data.toString())).isEqualTo(1);

        assertThat(output.toString())
                .containsPattern("ok +disk +fsync +median \\d")
                .containsPattern("FAILED +rocksdb +open .*emoji.*\\R +Choose another folder")
                .containsPattern("ok +sorted-files +kills +all [\\d,]+ acknowledged writes survived")
                .contains("1 of 9 checks failed.");
        assertThat(data.toFile().list()).containsExactly("own.txt");
        assertThat(own).hasContent("mine");
    }

    @Test
    void a_lost_write_is_noticed() {
        try (Ditto ditto = DittoFactory.create(Ledger.config(folder))) {
            Ledger.append(ditto, 1);
            assertThatThrownBy(() -> Ledger.verify(ditto, 2)).hasMessage("only 1 of 2 acknowledged writes are left");
            Ledger.append(ditto, 3);
            assertThatThrownBy(() -> Ledger.verify(ditto, 2)).hasMessage("write 2 is lost or damaged");
        }
    }

    @Test
    void a_check_that_hangs_fails() throws Exception {
        CheckResult result =
                SelfTest.attempt(Check.SYNC, null, new SynchronousQueue<String>()::take, Duration.ofMillis(1));

        assertThat(result.hasFailed()).isTrue();
        assertThat(result.detail()).startsWith("no result within");
    }

    @Test
    void wrong_options_are_named() {
        assertThat(run("doctor", "--self-test", "--database", "shop")).isEqualTo(2);
        assertThat(run("doctor", "--data", folder.toString())).isEqualTo(2);
        assertThat(run(
                        "doctor",
                        "--self-test",
                        "--data",
                        folder.resolve("absent").toString()))
                .isEqualTo(3);

        assertThat(output.toString())
                .contains(
                        "--database cannot be used with --self-test",
                        "--data can only be used with --self-test",
                        "absent: no such file or folder");
    }

    private int run(String... arguments) {
        return Main.run(new PrintWriter(output), new PrintWriter(output), arguments);
    }
}
