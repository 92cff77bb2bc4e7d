package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.feed.Connector;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An older dump of one table or partition replaces rows that have writes of devices. */
@Tag("long")
class LostRowsTest extends ConnectorFixture {
    private static final String LISTED =
            "SELECT _id.id AS id, `values`.note AS note FROM connector_rejections ORDER BY _id.id";

    @BeforeEach
    void deliverWrites() throws Exception {
        sql("""
                CREATE TABLE bins (id int PRIMARY KEY, note text) PARTITION BY RANGE (id);
                CREATE TABLE low PARTITION OF bins FOR VALUES FROM (0) TO (10);
                CREATE TABLE high PARTITION OF bins FOR VALUES FROM (10) TO (20);
                INSERT INTO bins VALUES (1, 'old'), (2, 'old'); CREATE TABLE dump AS TABLE bins""");
        connect("bins");
        dql("UPDATE bins SET note = 'till' WHERE _id = 1");
        dql("INSERT INTO bins DOCUMENTS ({'_id': 3, 'note': 'new'})");
        awaitConfirmation();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TRUNCATE bins; INSERT INTO bins TABLE dump",
                "TRUNCATE low; INSERT INTO low TABLE dump",
                "DROP TABLE low; ALTER TABLE dump ALTER id SET NOT NULL; ALTER TABLE bins ATTACH PARTITION dump FOR VALUES FROM (0) TO (10)"
            })
    void a_reload_lists_the_writes_that_it_loses(String reload) throws Exception {
        sql("BEGIN; " + reload + "; COMMIT");

        awaitDocuments("SELECT note FROM bins", "{'note':'old'}", "{'note':'old'}");
        awaitDocuments(LISTED, "{'id':1,'note':'till'}", "{'id':3,'note':'new'}");
    }

    @Test
    void a_dropped_partition_counts_as_a_deletion_by_the_backend() throws Exception {
        sql("BEGIN; DROP TABLE low; CREATE TABLE higher PARTITION OF bins FOR VALUES FROM (20) TO (30); COMMIT");

        awaitDocuments("SELECT * FROM bins");
        awaitState(Connector.State.STREAMING);
        assertThat(dql(LISTED)).isEmpty();
    }
}
