package io.ibid.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends generated documents through export and import. */
class RoundTripTest {
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 1_000 : 15;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"f.json", "f.jsonl.gz", "f.csv", "f.tsv"})
    void plain_documents_come_back_from_every_format(String name) {
        try (TestDatabase db = new TestDatabase(folder)) {
            for (int seed = 0; seed < SEEDS; seed++) {
                RandomDocuments random = new RandomDocuments(31L * seed + name.hashCode());
                List<Value> documents = IntStream.rangeClosed(0, seed % 12)
                        .<Value>mapToObj(random::plain)
                        .toList();
                db.insert("a" + seed, new Value.Array(documents));
                Path file = db.export("a" + seed, name);
                db.importFile(
                        file, name.endsWith("sv") ? TestDatabase.typed("b" + seed) : ImportOptions.into("b" + seed));
                assertThat(db.run("SELECT * FROM b" + seed))
                        .as("seed %d", seed)
                        .containsExactlyInAnyOrderElementsOf(
                                documents.stream().map(Value.Struct.class::cast).toList());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"f.ibid", "f.json", "f.jsonl", "f.csv"})
    void a_list_comes_back_in_its_order(String name) {
        try (TestDatabase db = new TestDatabase(folder)) {
            db.run("ALTER SYSTEM SET schema = 'COLLECTION a (l LIST); COLLECTION b (l LIST)'");
            db.run(
                    "INSERT INTO a DOCUMENTS ({'_id': 1, 'l': [{'_id': 'x.y'}, 'b', [1], NULL, {'_id': '0'}]}), ({'_id': 2, 'l': []})");
            db.run("UPDATE a SET l = array_move(l, 'x.y', NULL)");
            db.importFile(
                    db.export("a", name), name.endsWith("sv") ? TestDatabase.typed("b") : ImportOptions.into("b"));
            String query = "SELECT l FROM %s ORDER BY _id";
            assertThat(db.run(query.formatted("b"))).hasSize(2).isEqualTo(db.run(query.formatted("a")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"f.ibid", "f.json"})
    void an_undeclared_list_comes_back_with_its_keys_and_positions(String name) {
        try (TestDatabase db = new TestDatabase(folder)) {
            db.run("INSERT INTO COLLECTION a (l LIST) DOCUMENTS ({'_id': 1, 'l': [{'_id': 'x.y'}, 'b', [1]]})");
            db.run("UPDATE COLLECTION a (l LIST) SET l = array_move(l, 'x.y', NULL)");
            db.importFile(db.export("a", name), ImportOptions.into("b"));
            assertThat(db.run("SELECT l FROM b")).hasSize(1).isEqualTo(db.run("SELECT l FROM a"));
        }
    }

    @Test
    void an_archive_gives_an_equal_database() throws IOException {
        assertEqualAfterArchive(folder, 1);
    }

    static void assertEqualAfterArchive(Path folder, long seed) throws IOException {
        RandomDocuments random = new RandomDocuments(seed);
        try (TestDatabase from = new TestDatabase(folder);
                TestDatabase to = new TestDatabase(folder)) {
            List<Value.Struct> tokens = Stream.of(1, 100, 2_000, 200_000)
                    .map(length -> from.attach(random.bytes(length)))
                    .toList();
            from.run("CREATE INDEX `by a.b` ON one (f1.`x y` DESC, f2)");
            from.run("CREATE INDEX only ON three (f1)");
            from.run("CREATE FULLTEXT INDEX words ON one (f1, f2.f1)");
            from.run("CREATE INDEX elements ON one (DISTINCT f1)");
            from.insert(
                    "one",
                    Value.Struct.builder()
                            .put("_id", Value.of("all"))
                            .put("a", tokens.get(0))
                            .put("b", tokens.get(1))
                            .put("c", tokens.get(2))
                            .put("d", tokens.get(3))
                            .build());
            for (int i = 0; i < 2 * SEEDS; i++) {
                Value token = tokens.get(i % 3);
                RandomDocuments.Typed document = random.typed(i, () -> token);
                from.insert(
                        "COLLECTION " + (i % 2 == 0 ? "one " : "`two, too` ") + document.declarations(),
                        document.fields());
            }
            Path archive = from.export(null, "all.ibid");
            to.importFile(archive, ImportOptions.into(null));

            assertThat(from.warnings() + to.warnings()).isEmpty();
            for (String statement : List.of(
                    "SELECT c, field_types(c) AS types FROM one AS c ORDER BY _id",
                    "SELECT c, field_types(c) AS types FROM `two, too` AS c ORDER BY _id",
                    "SELECT siblings(f1)[0].type AS a, siblings(f2.f1)[0].type AS b FROM one ORDER BY _id",
                    "SELECT * FROM system:indexes ORDER BY _id")) {
                assertThat(to.run(statement)).isNotEmpty().isEqualTo(from.run(statement));
            }
            for (Value token : tokens) {
                assertThat(to.content(token)).isEqualTo(from.content(token));
            }
        }
    }
}
