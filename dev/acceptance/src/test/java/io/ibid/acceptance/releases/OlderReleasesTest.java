package io.ibid.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cli.Main;
import io.ibid.testkit.Command;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the real build of an earlier release does with data that has full-text and array indexes. */
@Tag("long")
class OlderReleasesTest {
    private static final String REFUSAL = "its format is \"ibid with full-text or array indexes, version 2\"";
    private static final String NAMES = "SELECT name FROM products";

    @TempDir
    private Path folder;

    private String classPath = "";

    @Test
    void release_0_3_0_refuses_a_folder_and_its_backup_until_the_indexes_are_dropped() throws Exception {
        classPath = ReleasedBuild.V0_3_0.classPath(folder);
        Path data = folder.resolve("data");
        Path backup = folder.resolve("all.backup");
        Path archive = folder.resolve("all.ibid");
        query(data, "INSERT INTO products DOCUMENTS ({'_id': 1, 'name': 'green tea', 'tags': ['vegan']})");
        current("convert", "--data", data, "--to", "rocksdb");
        query(data, "CREATE FULLTEXT INDEX by_words ON products (name)");
        query(data, "CREATE INDEX by_tag ON products (DISTINCT tags)");
        current("backup", backup, "--data", data);
        current("export", archive, "--data", data);

        assertRefuses("dql", "--data", data, "UPDATE products SET name = 'coffee'");
        assertRefuses("check", "--data", data);
        assertRefuses("restore", backup, "--data", folder.resolve("restored"));
        assertRefuses("check", "--data", data, "--salvage");
        current("check", "--data", data);
        assertThat(query(data, NAMES + " WHERE MATCH(name, 'tea')")).contains("green tea");

        old("import", archive, "--data", folder.resolve("imported")).output();
        assertThat(old("dql", "--data", folder.resolve("imported"), NAMES).output())
                .contains("green tea");

        query(data, "DROP INDEX by_words ON products");
        query(data, "DROP INDEX by_tag ON products");
        assertThat(old("dql", "--data", data, NAMES).output()).contains("green tea");
        old("check", "--data", data).output();
    }

    @Test
    void a_full_text_index_of_release_0_4_0_is_rebuilt() throws Exception {
        classPath = ReleasedBuild.V0_4_0.classPath(folder);
        Path data = folder.resolve("data");
        String create = "CREATE FULLTEXT INDEX IF NOT EXISTS by_words ON products (name, lines.name)";
        String search = NAMES + " WHERE MATCH([name, lines.name], 'tshirt mueller')";
        old("dql", "--data", data, create).output();
        old(
                        "dql",
                        "--data",
                        data,
                        "INSERT INTO products DOCUMENTS ({'name': 'T-Shirt', 'lines': [{'name': 'Mueller'}]})")
                .output();

        current("check", "--data", data);
        assertThat(query(data, search)).contains("T-Shirt");
        query(data, create);
        assertThat(query(data, "EXPLAIN " + search)).contains("searchScan");
        assertThat(query(data, search)).contains("T-Shirt");
        current("check", "--data", data);
        assertRefuses("dql", "--data", data, NAMES);
    }

    private void assertRefuses(Object... words) throws Exception {
        Command.Result result = old(words).run();
        assertThat(result.output()).contains(REFUSAL);
        assertThat(result.code()).isNotZero();
    }

    private Command old(Object... words) {
        return Command.of(
                        Command.JDK.resolve("bin/java"),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        "io.ibid.cli.Main")
                .arguments(words);
    }

    private static String query(Path data, String statement) {
        return current("dql", "--data", data, statement);
    }

    private static String current(Object... words) {
        StringWriter output = new StringWriter();
        String[] arguments = Arrays.stream(words).map(Object::toString).toArray(String[]::new);
        assertThat(Main.run(new PrintWriter(output), new PrintWriter(output), arguments))
                .as(output::toString)
                .isZero();
        return output.toString();
    }
}
