package io.ibid.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.testkit.Programs;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LocalPostgresTest {
    @Test
    void rowsSurviveAKill() {
        Programs.require("postgres", LocalPostgres.find());
        Path folder;
        try (LocalPostgres postgres = LocalPostgres.create("max_connections=17")) {
            folder = postgres.log().getParent();
            assertThat(postgres.sql("postgres", "SHOW wal_level; SHOW max_connections"))
                    .containsExactly("logical", "17");
            postgres.sql("postgres", "CREATE TABLE notes AS SELECT 1 AS id, 'crème' AS note");

            postgres.kill();
            assertThatThrownBy(() -> postgres.sql("postgres", "SELECT 1")).hasMessageContaining("psql failed");
            postgres.start();
            assertThat(postgres.log()).content().contains("automatic recovery in progress");
            postgres.stop();
            assertThat(postgres.log()).content().contains("database system is shut down");
            postgres.start();

            assertThat(postgres.sql("postgres", "TABLE notes")).containsExactly("1|crème");
        }
        assertThat(folder).doesNotExist();
    }

    @Test
    void aRollbackReturnsToTheRowsAndSlotsOfTheLastSnapshot() {
        Programs.require("postgres", LocalPostgres.find());
        try (LocalPostgres postgres = LocalPostgres.create("fsync=off")) {
            postgres.sql("postgres", "SELECT pg_create_logical_replication_slot('kept', 'pgoutput')");
            postgres.snapshot();
            postgres.sql("postgres", "CREATE TABLE notes AS SELECT 1 AS id");
            postgres.snapshot();
            for (int round = 0; round < 2; round++) {
                postgres.sql("postgres", "UPDATE notes SET id = 2; CREATE TABLE later (); CHECKPOINT");
                postgres.sql("postgres", "SELECT pg_drop_replication_slot('kept')");

                postgres.rollBack();

                assertThat(postgres.sql("postgres", "TABLE notes; SELECT slot_name FROM pg_replication_slots"))
                        .containsExactly("1", "kept");
            }
        }
    }
}
