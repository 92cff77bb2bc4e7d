package io.ibid.postgres;

import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PULL_MEMORY_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.postgres.pull.Puller;
import io.ibid.server.feed.Connectors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A transaction that goes through a file, and whose documents change after they are compared. */
class PreparedUpdateTest extends ConnectorFixture {
    @Test
    void an_update_is_computed_again_unless_its_document_is_as_it_was() throws Exception {
        try (Tuning.Scope scope =
                Tuning.production().with(CONNECTOR_PULL_MEMORY_BYTES, 1).install()) {
            sql(STOCK + """
                    CREATE TABLE staff (id int PRIMARY KEY); ALTER TABLE stock ADD boss int REFERENCES staff;
                    INSERT INTO stock SELECT n, 10, 'old' FROM generate_series(1, 4) n""");
            connect("stock");
            dql("UPDATE stock SET boss = 7 WHERE _id = 3");
            awaitDocuments("SELECT state FROM connector_rejections", "{'state':'waiting'}");
            connectors.close();
            sql("UPDATE stock SET shelf = 8, note = 'new'; UPDATE stock SET shelf = 7, note = 'old' WHERE id = 2");
            AtomicBoolean hasEvicted = new AtomicBoolean();
            // The pull checks the host between reading a transaction and storing it.
            connectors = new Connectors(database, () -> {
                if (isAboutToCommit() && !hasEvicted.getAndSet(true)) {
                    dql("EVICT FROM stock WHERE _id = 4");
                }
                return allowed;
            });

            awaitDocuments(
                    "SELECT shelf, note, boss FROM stock ORDER BY _id",
                    "{'shelf':8,'note':'new','boss':null}",
                    "{'shelf':7,'note':'old','boss':null}",
                    "{'shelf':8,'note':'new','boss':7}",
                    "{'shelf':8,'note':'new','boss':null}");
            assertThat(hasEvicted).isTrue();
        }
    }

    private static boolean isAboutToCommit() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(Puller.class.getName())
                        && frame.getMethodName().equals("commit")));
    }
}
