package io.ibid.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An archive keeps each writer's share of a counter. */
class CounterSharesTest {
    private static final String INSERT = "INSERT INTO COLLECTION c (n COUNTER) DOCUMENTS ({'_id': 1, 'n': 10})";

    @TempDir
    private Path folder;

    private static List<Value> counts(TestDatabase db, String collection) {
        return db.run("SELECT n FROM " + collection).stream()
                .map(row -> row.get("n"))
                .toList();
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"INCREMENT", "PN_INCREMENT"})
    void a_sale_counts_once_whether_it_came_before_the_export_or_after(String increment) {
        try (TestDatabase till = new TestDatabase(folder);
                TestDatabase office = new TestDatabase(folder)) {
            till.run(increment.startsWith("PN") ? INSERT.replace("COUNTER", "PN_COUNTER") : INSERT);
            till.run("UPDATE c APPLY n " + increment + " BY -3 WHERE true");
            Path archive = till.export(null, "f.ibid");
            till.run("UPDATE c APPLY n " + increment + " BY -2 WHERE true");

            office.importFile(archive, ImportOptions.into(null));
            office.run("UPDATE c APPLY n " + increment + " BY 100 WHERE true");
            for (TestDatabase each : List.of(till, office)) {
                each.subscribe("SELECT * FROM c");
            }
            till.startSync(office.startSync());

            for (TestDatabase each : List.of(till, office)) {
                Wait.until(() -> !each.run("SELECT * FROM c WHERE n = 105").isEmpty());
            }
        }
    }

    @Test
    void an_import_brings_back_a_counter_that_the_database_has_deleted() {
        try (TestDatabase db = new TestDatabase(folder)) {
            db.run(INSERT);
            Path archive = db.export(null, "f.ibid");
            db.run("DELETE FROM c WHERE true");
            db.importFile(archive, ImportOptions.into(null));
            assertThat(db.run("SELECT * FROM c")).singleElement().matches(row -> row.size() == 2);
            assertThat(counts(db, "c")).containsExactly(Value.of(10));
        }
    }

    @Test
    void an_edited_archive_gives_the_edited_count() throws IOException {
        try (TestDatabase from = new TestDatabase(folder);
                TestDatabase to = new TestDatabase(folder)) {
            from.run(INSERT);
            Path archive = from.export(null, "f.ibid");
            Files.writeString(archive, Files.readString(archive).replace("\"n\":10", "\"n\":11"));
            to.importFile(archive, ImportOptions.into(null));
            assertThat(counts(to, "c")).containsExactly(Value.of(11));
        }
    }

    @Test
    void a_renamed_collection_takes_no_events_of_the_original() {
        try (TestDatabase from = new TestDatabase(folder);
                TestDatabase to = new TestDatabase(folder)) {
            from.run(INSERT);
            Path archive = from.export(null, "f.ibid");
            to.importFile(archive, ImportOptions.into("c"));
            to.importFile(archive, ImportOptions.into("d"));
            String events = "SELECT siblings(n) FROM ";
            assertThat(to.run(events + "c")).isEqualTo(from.run(events + "c")).isNotEqualTo(to.run(events + "d"));
        }
    }
}
