package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import org.junit.jupiter.api.Test;

/** Offline writes to a document that the server has evicted. */
class EvictedDocumentTest extends BacklogFixture {
    @Test
    void an_older_write_does_not_replace_the_evicted_one() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1, 10, 'first'), (2, 10, 'first')");
        connectTables("{'stock':{'counters':['shelf']}}");
        offline("UPDATE stock SET note = 'till'", "UPDATE stock APPLY shelf INCREMENT BY -1");
        long writtenMs = System.currentTimeMillis();
        Wait.until(() -> System.currentTimeMillis() > writtenMs);
        sql("UPDATE stock SET note = 'office' WHERE id = 1");
        awaitDocuments("SELECT note FROM stock WHERE _id = 1", "{'note':'office'}");
        dql("EVICT FROM stock WHERE true");

        sync();

        assertThat(rows("stock")).containsExactly("(1,9,office)", "(2,9,till)");
        awaitListed("{'id':1,'s':'40001','v':{'note':'till'}}");
    }
}
