package io.ibid.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TestDatabase;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
class PagesTest {
    @RegisterExtension
    final TestDatabase database = new TestDatabase();

    @Test
    void no_row_is_skipped_if_the_collation_of_the_key_changes_between_two_pages() throws Exception {
        database.execute("""
                CREATE TABLE t (id text COLLATE "C" PRIMARY KEY);
                INSERT INTO t SELECT letter || n FROM unnest(ARRAY['a', 'B']) letter, generate_series(1, 20) n""");
        Table table = database.setUp("t").getFirst();
        Pages pages = new Pages(database.connect(), table, "true", List.of());
        Set<Value> ids = new HashSet<>();
        pages.next().forEach(row -> ids.add(row.id()));
        database.execute("ALTER TABLE t ALTER id TYPE text COLLATE \"und-x-icu\"");
        for (List<RowImage> page = pages.next(); !page.isEmpty(); page = pages.next()) {
            page.forEach(row -> ids.add(row.id()));
        }

        assertThat(ids).hasSize(40);
    }
}
