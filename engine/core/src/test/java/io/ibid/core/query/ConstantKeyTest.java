package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No key of ORDER BY or GROUP BY is ignored in silence. */
class ConstantKeyTest {
    private static final String ARGUMENTS = "{\"column\":\"n\"}";

    private final Dql dql = new Dql().with("t", """
            [{"_id":1,"grp":"a","n":2},{"_id":2,"grp":"b","n":5},{"_id":3,"grp":"b","n":1}]""");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SELECT grp, SUM(n) FROM t GROUP BY grp ORDER BY 2 DESC LIMIT 1  | {"($2)":6,"grp":"b"}
            SELECT grp, SUM(n) FROM t GROUP BY 1 ORDER BY 1 DESC LIMIT 1    | {"($2)":6,"grp":"b"}
            SELECT DISTINCT grp FROM t ORDER BY 1 DESC LIMIT 1              | {"grp":"b"}
            SELECT n AS m, -n AS n FROM t ORDER BY 1 LIMIT 1                | {"m":1,"n":-1}
            SELECT t.*, -n FROM t ORDER BY 2 LIMIT 1                        | {"($2)":-5,"_id":2,"grp":"b","n":5}
            SELECT (SELECT n FROM t ORDER BY 1 DESC LIMIT 1) AS most        | {"most":5}
            SELECT n FROM t ORDER BY t[:column] LIMIT 1                     | {"n":1}
            INSERT INTO u SELECT _id, n FROM t ORDER BY 2 LIMIT 1           | 3
            """)
    void a_number_names_a_column(String statement, String row) {
        assertThat(dql.run(statement, ARGUMENTS)).isEqualTo(row);
        dql.run("EVICT FROM u");
        assertThat(dql.warnings(statement, ARGUMENTS)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT n FROM t ORDER BY \"n\"",
                "SELECT n FROM t ORDER BY grp, :column",
                "SELECT n FROM t ORDER BY lower(:column)",
                "SELECT n FROM t ORDER BY 0",
                "SELECT n FROM t ORDER BY 2",
                "SELECT n FROM t ORDER BY -1",
                "SELECT n FROM t ORDER BY 1.0",
                "SELECT n FROM t ORDER BY NULL",
                "SELECT * FROM t ORDER BY 1",
                "SELECT 'n' FROM t ORDER BY 1",
                "SELECT ARRAY_AGG(n ORDER BY 1) FROM t",
                "SELECT (SELECT i.n FROM t i ORDER BY o.n LIMIT 1) FROM t o",
                "SELECT COUNT(*) FROM t GROUP BY 1",
                "SELECT COUNT(*) FROM t GROUP BY 'grp'"
            })
    void any_other_constant_warns(String statement) {
        assertThat(dql.warnings(statement, ARGUMENTS))
                .singleElement()
                .asString()
                .contains("constant", "write ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE t SET n = 0 ORDER BY :column LIMIT 1",
                "DELETE FROM t ORDER BY 1 LIMIT 1",
                "EVICT FROM t ORDER BY \"n\" LIMIT 1",
                "DELETE FROM t WHERE _id NOT IN (SELECT _id FROM t ORDER BY 'n' LIMIT 1)",
                "INSERT INTO u SELECT * FROM t ORDER BY :column LIMIT 1"
            })
    void a_constant_fails_a_mutation(String statement) {
        assertThat(dql.error(statement, ARGUMENTS)).contains("query/invalid", "constant", "write ");
    }

    @Test
    void a_set_sorts_by_its_column() {
        Row row = StructRow.of((Value.Struct) Json.parse("{\"_id\":1,\"n\":7}"), Typing.FLEXIBLE);
        assertThat(new ColumnQuery("SELECT n FROM t ORDER BY 1", Value.Struct.EMPTY).sortKey(row, 16))
                .isEqualTo(new ColumnQuery("SELECT n FROM t ORDER BY n", Value.Struct.EMPTY).sortKey(row, 16));
    }
}
