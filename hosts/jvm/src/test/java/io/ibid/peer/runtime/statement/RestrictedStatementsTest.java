package io.ibid.peer.runtime.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ibid.core.auth.Permissions;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.execution.Result;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.observer.Observer;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.TransactionScope;
import io.ibid.testkit.Wait;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Statements, transactions and observers of a credential that may read and write only a part of the database. */
class RestrictedStatementsTest {
    private static final ExecuteOptions SHOP_A = ExecuteOptions.FLEXIBLE.withPermissions(Permissions.parse("""
            {"read": {"queriesByCollection": {"orders": ["starts_with(_id, 'a')"], "prices": ["true"], "notes": ["_id == 'a'"]}},
             "write": {"queriesByCollection": {"orders": ["_id == 'a1' || _id == 'a3'"], "inbox": ["true"]}}}"""));

    private final OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "t"));

    @BeforeEach
    void fill() {
        admin(
                "INSERT INTO orders DOCUMENTS ({'_id':'a1','n':1}), ({'_id':'a2','n':2}), ({'_id':'b1','n':3,'s':'secret'})");
        admin("INSERT INTO prices DOCUMENTS ({'_id':'p','n':1})");
        admin("INSERT INTO notes DOCUMENTS ({'_id':'b'})");
        admin("INSERT INTO inbox DOCUMENTS ({'_id':'m','s':'secret'})");
        admin("CREATE INDEX by_n ON orders (n)");
        admin("CREATE INDEX by_s ON inbox (s)");
    }

    @AfterEach
    void close() {
        database.close();
    }

    private String admin(String statement) {
        return run(statement, ExecuteOptions.FLEXIBLE);
    }

    private String shop(String statement) {
        return run(statement, SHOP_A);
    }

    private String run(String statement, ExecuteOptions how) {
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, how)) {
            return text(execution);
        }
    }

    private static String text(Execution execution) {
        return Stream.concat(execution.rest().stream().map(row -> row.value()), execution.mutatedIds().stream())
                .map(Json::write)
                .collect(Collectors.joining(" "))
                .replace('"', '\'');
    }

    private String denied(String statement) {
        IbidException failure = catchThrowableOfType(IbidException.class, () -> shop(statement));
        assertThat(failure).as(statement).isNotNull();
        assertThat(failure.code()).as(statement).isEqualTo(ErrorCode.PERMISSION_DENIED);
        return String.valueOf(failure.getMessage());
    }

    @Test
    void a_cached_statement_keeps_each_callers_permissions() {
        String count = "SELECT COUNT(*) AS n FROM orders";
        assertThat(admin(count)).isEqualTo("{'n':3}");
        assertThat(shop(count)).isEqualTo("{'n':2}");
        assertThat(admin(count)).isEqualTo("{'n':3}");
        assertThat(shop("SELECT n FROM orders ORDER BY n DESC LIMIT 1")).isEqualTo("{'n':2}");
        assertThat(shop("SELECT * FROM orders USE IDS 'b1'")).isEmpty();
        assertThat(shop("SELECT COUNT(*) AS n FROM inbox WHERE s = 'secret'")).isEqualTo("{'n':0}");
        assertThat(shop("PROFILE SELECT * FROM orders WHERE n = 3")).doesNotContain("secret", "'documentsOut':1");
    }

    @Test
    void a_forbidden_write_fails_the_whole_statement() {
        String before = admin("SELECT * FROM orders");
        assertThat(denied("UPDATE orders SET n = 0")).contains("Cannot update document \"a2\" in orders");
        assertThat(denied("DELETE FROM orders")).contains("\"a2\"");
        assertThat(denied("EVICT FROM orders WHERE true")).contains("\"a2\"");
        assertThat(denied("INSERT INTO orders DOCUMENTS ({'_id':'a3'}), ({'n':1})"))
                .contains("without an _id");
        assertThat(denied("INSERT INTO orders DOCUMENTS ({'_id':'b1'})").replace("b1", "b9"))
                .as("the same error whether or not the document exists")
                .isEqualTo(denied("INSERT INTO orders DOCUMENTS ({'_id':'b9'})"));
        assertThat(admin("SELECT * FROM orders")).isEqualTo(before);
        assertThat(shop("UPDATE orders SET n = 7 WHERE n != 2 RETURNING n")).isEqualTo("{'n':7} 'a1'");
    }

    @Test
    void a_write_only_user_can_insert_without_seeing_values() {
        assertThat(shop("INSERT INTO inbox DOCUMENTS ({'_id':'m','t':1}) ON ID CONFLICT DO UPDATE RETURNING *"))
                .isEqualTo("'m'");
        assertThat(shop("INSERT INTO inbox DOCUMENTS ({'t':2})")).isNotEmpty();
        assertThat(shop("DELETE FROM inbox")).isEmpty();
        denied("INSERT INTO inbox DOCUMENTS ({'_id':'m','s':'secret'}) ON ID CONFLICT DO UPDATE_LOCAL_DIFF");
        denied("INSERT INTO inbox INITIAL DOCUMENTS ({'_id':'m'})");
        assertThat(admin("SELECT t FROM inbox ORDER BY t")).isEqualTo("{'t':1} {'t':2}");
    }

    @Test
    void system_collections_and_administration_show_nothing_of_others() {
        assertThat(shop("SELECT name FROM system:collections")).isEqualTo("{'name':'orders'} {'name':'prices'}");
        assertThat(shop("SELECT _id FROM system:indexes")).isEqualTo("{'_id':'orders.by_n'}");
        assertThat(shop("SELECT name FROM system:all_collections")).doesNotContain("inbox", "request_history");
        Stream.of("request_history", "actives", "shared_statements", "sync_subscriptions", "system_info", "peers")
                .forEach(name -> denied("SELECT * FROM system:" + name));
        denied("INSERT INTO system:sync_subscriptions DOCUMENTS ({'query':'SELECT * FROM inbox'})");
        denied("SHOW ALL");
        denied("DROP INDEX by_n ON orders");
        denied("EXECUTE FUNCTION system_request_support_bundle()");
    }

    @Test
    void a_transaction_is_restricted_too() {
        database.transaction(scope -> {
            scope.execute("INSERT INTO orders DOCUMENTS ({'_id':'b2'})", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                    .close();
            try (Result rows = scope.execute("SELECT * FROM orders", Value.Struct.EMPTY, SHOP_A)) {
                assertThat(rows.rest()).hasSize(2);
            }
            return TransactionScope.ROLLBACK;
        });
    }

    @Test
    void observers_see_only_readable_documents() throws InterruptedException {
        observes("SELECT n FROM orders", "{'n':1} {'n':2}", "{'n':1} {'n':2} {'n':1}");
        observes("SELECT _id FROM orders ORDER BY _id DESC LIMIT 1", "{'_id':'a2'}", "{'_id':'a3'}");
        observes("SELECT COUNT(*) AS n FROM orders", "{'n':2}", "{'n':3}");
        observes("SELECT COUNT(*) AS n FROM prices p JOIN orders o ON o.n = p.n", "{'n':1}", "{'n':2}");
    }

    /** An unreadable document is inserted, and then a readable one. */
    private void observes(String statement, String first, String second) throws InterruptedException {
        BlockingQueue<String> results = new LinkedBlockingQueue<>();
        try (Observer ignored =
                database.observe(statement, Value.Struct.EMPTY, SHOP_A, result -> results.add(text(result)))) {
            assertThat(results.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(first);
            admin("INSERT INTO orders DOCUMENTS ({'_id':'b3','n':1})");
            admin("INSERT INTO orders DOCUMENTS ({'_id':'a3','n':1})");
            assertThat(results.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS))
                    .as(statement)
                    .isEqualTo(second);
        }
        admin("DELETE FROM orders WHERE _id IN ('a3', 'b3')");
    }
}
