package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.data.DocumentAccess;
import io.ibid.core.query.data.PeerContext;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mistaken mutation fails with the form that was probably meant, and its correct neighbours work. */
class MistakenMutationTest {
    private static final String ARGUMENTS = """
            {"keep": ["a", "b"], "numbers": [1, 2], "five": "5", "none": null, "empty": []}""";

    private final Dql dql = new Dql().with("bills", """
                    [{"_id":"a","total":40,"job":"j1","due":"2026-03-15","owner":"ann","pair":[1,2],"key":"k",
                      "geo":{"lat":1,"lon":2},"lines":[{"_id":"x","n":1},{"_id":"y","n":2,"more":1}]},
                     {"_id":"b","total":10,"tip":1,"job":"j9","deletedAt":"2026-01-01"},
                     {"_id":"c","total":20,"job":"j2","deletedAt":null}]""").with("jobs", """
                    [{"_id":"j1","active":true},{"_id":"j2","active":false,"closedAt":"2026-01-01"}]""");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            UPDATE bills SET total = total + tip                                            | remove total from the document "a"
            UPDATE bills SET total = total + :five                                          | ifmissing(operand, default)
            UPDATE bills SET total = total + :none                                          | an operand is NULL
            UPDATE bills SET due = date_add(due, 'day', 1)                                  | remove due
            UPDATE bills SET geo.lat = geo.latt                                             | remove geo.lat
            UPDATE bills SET geo -> (lat = nothing)                                         | remove geo.lat
            UPDATE bills SET pair = [pair[0], tip]                                          | remove pair[1]
            UPDATE bills SET lines = ARRAY l.nn FOR l IN lines END                          | an element of lines
            UPDATE bills SET lines = ARRAY {'_id': l._id, 'n': l.n + l.more} FOR l IN lines END | remove lines[0].n
            UPDATE bills SET lines = ARRAY object_put(l, 'n', l.more) FOR l IN lines END    | remove lines[0].n
            UPDATE bills SET owner = ARRAY o FOR o IN owner END                             | does not fit
            UPDATE bills SET geo = {lat: 3}                                                 | write 'lat'
            UPDATE bills AS b SET paid = bills.total > 0                                    | write b.total
            DELETE FROM bills AS b WHERE bills.owner IS MISSING                             | write b.owner
            DELETE FROM bills WHERE _id NOT IN (:keep)                                      | write IN :keep
            DELETE FROM bills WHERE _id NOT IN [:keep]                                      | write IN :keep
            DELETE FROM bills WHERE _id NOT IN ('c', :keep)                                 | excludes nothing
            DELETE FROM bills WHERE _id NOT IN :numbers                                     | pass values such as "a"
            DELETE FROM bills WHERE _id NOT IN (['a', 'b'])                                 | without parentheses
            DELETE FROM bills WHERE _id NOT IN (deserialize_json('["a"]'))                  | without parentheses
            DELETE FROM bills WHERE _id NOT IN (array_concat(:keep, :empty))                | without parentheses
            DELETE FROM bills WHERE _id NOT IN array_concat(:numbers, :empty)               | excludes nothing
            DELETE FROM bills WHERE "job" != 'j1'                                           | does not test the field job
            DELETE FROM bills WHERE "job" NOT IN :keep                                      | does not test the field job
            DELETE FROM bills WHERE NOT contains("job", 'j1')                               | does not test the field job
            DELETE FROM bills WHERE upper(lower("job")) != 'J1'                             | does not test the field job
            DELETE FROM bills WHERE job IN (SELECT _id FROM jobs WHERE "active" != 'x')     | does not test the field active
            DELETE FROM bills WHERE NOT (ANY k IN [:keep] SATISFIES k = _id END)            | excludes nothing
            DELETE FROM bills WHERE NOT (ANY k IN :numbers SATISFIES _id = k END)           | excludes nothing
            DELETE FROM bills WHERE job IN (SELECT _id FROM jobs WHERE _id NOT IN (['j1'])) | without parentheses
            DELETE FROM bills WHERE job IN (SELECT _id FROM jobs WHERE _id NOT IN :numbers) | pass values such as "j1"
            EVICT FROM bills WHERE "owner" IS NOT NULL                                      | write the name without quotes
            UPDATE bills SET total = 0 WHERE 'due' > :five                                  | write the name without quotes
            UPDATE bills SET total = CASE WHEN tip > 0 THEN total + tip END                 | write ELSE total
            UPDATE bills SET total = CASE WHEN total > 0 THEN total + :none ELSE 0 END      | an operand is NULL
            UPDATE bills SET job = :five AND total = 0                                      | separate assignments by commas
            UPDATE bills SET paid = true AND total = 0                                      | separate assignments by commas
            DELETE FROM bills WHERE 1 NOT IN (pair)                                         | write NOT IN pair
            DELETE FROM bills USE IDS :keep                                                 | write USE IDS LIST :keep
            DELETE FROM bills WHERE deletedAt IS NOT NULL                                   | deletedAt IS NOT NULL AND deletedAt IS NOT MISSING
            EVICT FROM bills WHERE NOT (deletedAt IS NULL)                                  | a missing field is not NULL
            UPDATE bills SET total = 0 WHERE NOT isnull(deletedAt)                          | a missing field is not NULL
            UPDATE bills SET gone = deletedAt IS NOT NULL                                   | a missing field is not NULL
            INSERT INTO bin SELECT * FROM bills WHERE deletedAt IS NOT NULL                 | a missing field is not NULL
            DELETE FROM bills WHERE job IN (SELECT _id FROM jobs WHERE closedAt IS NOT NULL) | closedAt IS NOT MISSING
            DELETE FROM bills WHERE ownr IS MISSING                                         | did you mean owner?
            DELETE FROM bills ORDER BY totl LIMIT 1                                         | did you mean total?
            DELETE FROM bills b WHERE NOT EXISTS (SELECT 1 FROM job j WHERE j._id = b.job)  | the collection job
            EVICT FROM bills b WHERE NOT EXISTS (SELECT 1 FROM jobs j WHERE j.id = b.job)   | did you mean _id?
            DELETE FROM bills b WHERE NOT EXISTS (SELECT 1 FROM jobs j WHERE j._id = b.up)  | COLLECTION bills (up REGISTER)
            DELETE FROM bills WHERE job NOT IN (SELECT j._id FROM jobs j WHERE j.activ)     | did you mean active?
            DELETE FROM bills WHERE type(total) != 'number'                                 | it returns 'integer' or 'float'
            DELETE FROM bills WHERE type(total) NOT IN ('number', 'string')                 | never returns 'number'
            EVICT FROM bills WHERE json_type(total) NOT IN ['integer']                      | it returns 'number'
            UPDATE bills SET total = CASE type(total) WHEN 'int' THEN total ELSE 0 END      | never returns 'int'
            INSERT INTO bills DOCUMENTS ({'_id': 'd', 'due': date_add('2026-03-15', 'day', 1)}) | without a time zone
            INSERT INTO bills DOCUMENTS ({'_id': concat('bill-', :numbers[0])})             | the write would lack this value
            INSERT INTO bills DOCUMENTS ({'_id': 'd', 'pair': [1, :five + 1]})              | the write would lack this value
            INSERT INTO bin SELECT _id, date_add(:five, 'day', 1) AS due FROM bills         | the write would lack this value
            UPDATE bills SET sent = date_add('2026-03-15', 'day', 1)                        | without a time zone
            UPDATE bills SET sent = concat(upper(5), :five)                                 | upper got a value of the wrong type
            UPDATE bills SET lines = array_append(lines, {'_id': 'z', 'n': :five * 2}) WHERE _id = 'a' | the write would lack this value
            UPDATE bills APPLY CHANGES FROM {'total': 40} TO {'total': :five + 1} WHERE _id = 'a' | the write would lack this value
            DELETE FROM bills WHERE NOT MATCH(owner, '(((((((((bob)))))))))')               | Divide the search query
            /*+ {"#restart_counter": true} */ INSERT INTO bills DOCUMENTS ({'_id': 'd'})    | did you mean '#restart_counters'?
            DELETE FROM bills b WHERE NOT EXISTS (SELECT 1 FROM jobs j WHERE jobs._id = b.job) | jobs
            DELETE FROM bills b WHERE NOT EXISTS (SELECT 1 FROM jobs j WHERE j._id = bills.job) | bills
            """)
    void a_mistake_fails_with_its_remedy(String statement, String remedy) {
        String before = dql.run("SELECT * FROM bills");
        assertThat(dql.error(statement, ARGUMENTS)).contains(remedy);
        assertThat(dql.run("SELECT * FROM bills")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            UPDATE bills SET total = total + ifmissing(tip, 0)                              | abc
            UPDATE bills SET tip = tip + 1                                                  | abc
            UPDATE bills SET total = CASE WHEN tip > 0 THEN total ELSE MISSING END          | abc
            UPDATE bills SET total = missingif(total, 40)                                   | abc
            UPDATE bills SET total = :none                                                  | abc
            UPDATE bills SET geo = {'lat': geo.height, 'lon': 3} WHERE _id = 'a'            | a
            UPDATE bills SET geo = {key: 3} WHERE _id = 'a'                                 | a
            UPDATE bills SET lines = ARRAY {'_id': l._id, 'more': l.more} FOR l IN lines WHEN l.n > 1 END | abc
            UPDATE bills SET owners = [owner] WHERE owners IS MISSING                       | abc
            DELETE FROM bills WHERE _id NOT IN :keep                                        | c
            DELETE FROM bills WHERE _id NOT IN deserialize_json('["a"]')                    | bc
            DELETE FROM bills WHERE pair NOT IN ([3, 4])                                    | a
            DELETE FROM bills WHERE 'all' != :five AND 'job' != job                         | abc
            DELETE FROM bills WHERE 'job' = :five OR total = 10                             | b
            UPDATE bills SET total = CASE WHEN tip > 0 THEN total + tip ELSE NULL END       | abc
            UPDATE bills SET paid = total = 0 AND job = 'j1'                                | abc
            DELETE FROM bills WHERE [2, 1] NOT IN (pair) OR total NOT IN (tip)              | ab
            DELETE FROM bills WHERE NOT (ANY k IN :keep SATISFIES k = _id END)              | c
            DELETE FROM bills WHERE job != lower('job') AND NOT contains(:five, 'job')      | abc
            DELETE FROM bills WHERE job IN (SELECT _id FROM jobs WHERE _id NOT IN :keep)    | ac
            DELETE FROM bills WHERE _id NOT IN :empty                                       | abc
            DELETE FROM bills WHERE deletedAt IS NOT NULL AND deletedAt IS NOT MISSING      | b
            DELETE FROM bills WHERE deletedAt IS NOT NULL AND total < 30                    | b
            DELETE FROM bills WHERE deletedAt IS NOT NULL OR deletedAt IS MISSING           | ab
            DELETE FROM bills WHERE deletedAt IS NULL                                       | c
            DELETE FROM bills WHERE archived IS MISSING                                     | abc
            DELETE FROM COLLECTION bills (ownr REGISTER) WHERE ownr IS MISSING              | abc
            DELETE FROM bills b WHERE NOT EXISTS (SELECT 1 FROM jobs j WHERE j._id = b.job AND j.hidden IS MISSING) | b
            INSERT INTO bin SELECT * FROM bills b WHERE NOT EXISTS (SELECT 1 FROM bin WHERE bin._id = b._id) | abc
            DELETE FROM bills WHERE type(tip) NOT IN ('number', 'integer', 'float')         | ac
            INSERT INTO bills DOCUMENTS ({'_id': 'd', 'n': ifmissing(:five + 1, MISSING)})  | d
            INSERT INTO bills DOCUMENTS ({'_id': 'd', 'n': ifmissing(upper(5), 0), 'm': :keep[7]}) | d
            UPDATE bills SET later = date_add(due, 'day', 1)                                | abc
            """)
    void a_correct_statement_works(String statement, String ids) {
        assertThat(dql.run(statement, ARGUMENTS).replaceAll("\\W", "")).isEqualTo(ids);
    }

    @Test
    void a_query_keeps_the_documents_whose_missing_field_is_not_null() {
        assertThat(dql.run("SELECT _id FROM bills WHERE deletedAt IS NOT NULL").lines())
                .hasSize(2);
    }

    @Test
    void only_a_new_subscription_fails_on_an_array_as_the_only_element() {
        String text = "SELECT * FROM bills WHERE _id IN (:keep)";
        Value.Struct arguments = (Value.Struct) Json.parse(ARGUMENTS);
        assertThatThrownBy(() -> SubscriptionQuery.ofApplication(text, StatementOptions.FLEXIBLE, arguments))
                .hasMessageContaining("write IN :keep");
        assertThat(SubscriptionQuery.ofCanonical(text, arguments).collection()).isEqualTo("bills");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "NOT EXISTS (SELECT 1 FROM jobs j WHERE j._id = b.job)",
                "b.job NOT IN (SELECT _id FROM jobs)",
                "NOT (b.job IN (SELECT _id FROM jobs))",
                "EXISTS (SELECT 1 FROM jobs j WHERE j._id = b.job) = FALSE",
                "(SELECT COUNT(*) FROM jobs j WHERE j._id = b.job) < 1",
                "(SELECT j.active FROM jobs j WHERE j._id = b.job) IS MISSING",
                "NOT coalesce((SELECT j.active FROM jobs j WHERE j._id = b.job), FALSE)",
                "NOT array_contains((SELECT ARRAY_AGG(_id) FROM jobs), b.job)",
                "CASE WHEN EXISTS (SELECT 1 FROM jobs j WHERE j._id = b.job) THEN FALSE ELSE TRUE END",
                "b._id IN (SELECT k._id FROM bills k LEFT JOIN jobs j ON j._id = k.job WHERE j._id IS MISSING)",
                "NOT EXISTS (SELECT 1 FROM bills k WHERE k._id = b.job)"
            })
    void a_partial_replica_may_only_evict_by_absence(String condition) {
        assertThatThrownBy(() -> runOnPartialReplica("DELETE FROM bills b WHERE " + condition))
                .hasMessageContaining("this device may not hold all");
        assertThatThrownBy(() -> runOnPartialReplica("UPDATE bills b SET total = 0 WHERE " + condition))
                .hasMessageContaining("this device may not hold all");
        assertThat(runOnPartialReplica("EVICT FROM bills b WHERE " + condition)).isPositive();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "EXISTS (SELECT 1 FROM jobs j WHERE j._id = b.job)",
                "NOT (b.job NOT IN (SELECT _id FROM jobs))",
                "(SELECT COUNT(*) FROM jobs j WHERE j._id = b.job) > 0",
                "NOT (SELECT j.active FROM jobs j WHERE j._id = b.job)",
                "coalesce((SELECT j.active FROM jobs j WHERE j._id = b.job), FALSE)",
                "b.total < (SELECT MAX(total) FROM bills)",
                "b._id NOT IN (SELECT _id FROM bills ORDER BY total DESC LIMIT 1)"
            })
    void a_partial_replica_may_delete_by_presence(String condition) {
        assertThat(runOnPartialReplica("DELETE FROM bills b WHERE " + condition))
                .isPositive();
    }

    @Test
    void a_restricted_caller_may_not_delete_by_absence() {
        DocumentAccess access = Permissions.parse("""
                {"read": {"queriesByCollection": {"bills": ["true"], "jobs": ["_id == 'j2'"]}}, "write": {"everything": true}}""");
        Statement statement = Statement.prepare(
                "DELETE FROM bills WHERE job NOT IN (SELECT _id FROM jobs)", StatementOptions.FLEXIBLE);
        assertThatThrownBy(() -> statement
                        .restrictedTo(access)
                        .execute((Target) dql.store, Value.Struct.EMPTY, Limits.of(0, 1 << 20)))
                .hasMessageContaining("the caller may not read all");
    }

    private int runOnPartialReplica(String text) {
        return Statement.prepare(text, StatementOptions.FLEXIBLE)
                .execute((Target) dql.store, Value.Struct.EMPTY, new PartialReplica())
                .mutatedIds()
                .size();
    }

    /** Limits without bounds, on a peer that holds no collection wholly. */
    private static final class PartialReplica implements Limits, PeerContext {
        @Override
        public PeerContext peer() {
            return this;
        }

        @Override
        public boolean holdsAll(String collection) {
            return false;
        }

        @Override
        public long nowMs() {
            return 0;
        }

        @Override
        public void check() {}

        @Override
        public boolean reserve(long bytes) {
            return true;
        }

        @Override
        public void release(long bytes) {}
    }
}
