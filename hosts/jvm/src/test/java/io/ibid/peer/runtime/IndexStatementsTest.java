package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** CREATE INDEX and DROP INDEX on a real store. */
class IndexStatementsTest {

    private static final String ROW =
            "{\"_id\":\"cars.by_color\",\"collection\":\"cars\",\"fields\":[{\"direction\":\"asc\",\"key\":[\"color\"]},"
                    + "{\"direction\":\"desc\",\"key\":[\"built\",\"year\"]}]}";

    private static List<String> run(OpenDatabase database, String text) {
        try (Execution execution = database.execute(text, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.rest().stream()
                    .map(ResultRow::value)
                    .map(Json::write)
                    .toList();
        }
    }

    @Test
    void inverted_indexes_work_in_an_encrypted_store(@TempDir Path directory) throws IOException {
        DatabaseOptions options = DatabaseOptions.peer(directory, "test")
                .encryptedWith(new EncryptionKey(JcaProvider.INSTANCE, new byte[EncryptionKey.BYTES]));
        try (OpenDatabase database = OpenDatabase.open(options)) {
            run(database, "INSERT INTO cars DOCUMENTS ({'name': 'MarmaladeYellow', 'tags': ['marmalade']})");
            run(database, "create fulltext index by_words ON cars (name, tags)");
            run(database, "CREATE INDEX cars.by_tag (DISTINCT tags)");
            run(database, "CREATE INDEX fulltext ON cars (fulltext)");
            assertThat(run(database, "SELECT kind FROM system:indexes"))
                    .containsExactly("{\"kind\":\"array\"}", "{\"kind\":\"fulltext\"}", "{}");
        }
        assertThat(Inspection.run(options)).isEmpty();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain("armalade");
            }
        }
    }

    @Test
    void keys_that_the_kind_cannot_have_are_rejected() {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "test"))) {
            Map.of(
                            "CREATE INDEX i ON cars (DISTINCT a, b)", "DISTINCT must be the only key",
                            "CREATE FULLTEXT INDEX i ON cars (DISTINCT a)", "DISTINCT must be the only key",
                            "CREATE INDEX i ON cars (DISTINCT a DESC)", "remove DESC",
                            "CREATE FULLTEXT INDEX i ON cars (a, b DESC)", "remove DESC",
                            "CREATE FULLTEXT INDEX i ON cars (a, a)", "appears twice")
                    .forEach((statement, problem) ->
                            assertThatThrownBy(() -> run(database, statement)).hasMessageContaining(problem));
        }
    }

    @Test
    void an_index_exists_from_its_creation_to_its_drop(@TempDir Path directory) {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(directory, "test"))) {
            for (int i = 0; i < 3; i++) {
                run(
                        database,
                        "INSERT INTO cars DOCUMENTS ({'_id':" + i + ",'color':'blue','built':{'year':" + i + "}})");
            }
            assertThat(run(database, "CREATE INDEX by_color ON cars (color, built.year DESC)"))
                    .isEmpty();
            assertThat(run(database, "SELECT * FROM system:indexes")).containsExactly(ROW);
            assertThat(run(database, "CREATE INDEX IF NOT EXISTS by_color ON cars (other)"))
                    .isEmpty();
            assertThatThrownBy(() -> run(database, "CREATE INDEX by_color ON cars (color)"))
                    .hasMessageStartingWith(
                            "Query failed: `an index with the given name already exists on the given collection`");
        }
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(directory, "test"))) {
            assertThat(run(database, "SELECT * FROM system:dql_indexes")).containsExactly(ROW);
            run(database, "DROP INDEX by_color ON cars");
            assertThat(run(database, "SELECT * FROM system:indexes")).isEmpty();
            assertThatThrownBy(() -> run(database, "DROP INDEX by_color ON cars"))
                    .hasMessageStartingWith("Query failed: `there is no index by_color on cars`");
            run(database, "DROP INDEX IF EXISTS by_color ON cars");
        }
        assertThat(Inspection.run(DatabaseOptions.peer(directory, "test"))).isEmpty();
    }
}
