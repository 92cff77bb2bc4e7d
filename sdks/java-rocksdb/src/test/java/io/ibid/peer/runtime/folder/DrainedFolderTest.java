package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Statements skip runs of tombstones on each kind of folder, also where a run reaches beyond their range of ids. */
@Tag("slow")
class DrainedFolderTest {
    @ParameterizedTest
    @EnumSource
    void repeated_statements_find_exactly_the_live_documents(FolderKind kind, @TempDir Path folder) {
        try (OpenDatabase database = OpenDatabase.open(kind.options(folder))) {
            List<String> jobs = IntStream.range(0, 300)
                    .mapToObj(n -> "({'_id': " + n + "})")
                    .toList();
            run(database, "INSERT INTO jobs DOCUMENTS " + String.join(", ", jobs));
            run(database, "DELETE FROM jobs WHERE _id != 100 AND _id != 200");
            assertFinds(database, "true", 100, 200);
            assertFinds(database, "_id > 120 AND _id < 180");

            run(database, "INSERT INTO jobs DOCUMENTS ({'_id': 150, 'n': 1}), ({'_id': 250, 'n': 1})");
            run(database, "UPDATE jobs SET n = _id WHERE n = 1");
            run(database, "EVICT FROM jobs WHERE n = 250");
            assertFinds(database, "_id > 120 AND _id < 180", 150);
            assertFinds(database, "true", 100, 150, 200);
        }
    }

    private static void run(OpenDatabase database, String statement) {
        database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE).close();
    }

    private static void assertFinds(OpenDatabase database, String condition, int... ids) {
        List<Value> ascending =
                IntStream.of(ids).<Value>mapToObj(id -> Value.of(id)).toList();
        for (String order : List.of("ASC", "DESC", "ASC", "DESC")) {
            String query = "SELECT * FROM jobs WHERE " + condition + " ORDER BY _id " + order;
            try (Execution rows = database.execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
                assertThat(rows.rest())
                        .as(query)
                        .map(row -> row.value().get("_id"))
                        .isEqualTo(order.equals("ASC") ? ascending : ascending.reversed());
            }
        }
    }
}
