package io.ibid.web.tabs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.live.Differ;
import io.ibid.core.live.Difference;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.StatementRunner;
import io.ibid.web.engine.TestCalls.Sent;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreCallsTest {
    private final Tabs tabs = new Tabs();

    @Test
    void queued_writes_share_their_fsyncs() {
        tabs.leader.host.settle();
        for (int i = 0; i < 200; i++) {
            tabs.execute("INSERT INTO c DOCUMENTS ({})");
        }
        Sent count = tabs.execute("SELECT COUNT(*) AS n FROM c");
        // A turn has one fsync at most.
        for (int turn = 0; turn < 5; turn++) {
            tabs.leader.host.step();
        }
        assertThat(count.hasEnded()).isTrue();
        assertThat(Tabs.n(count)).isEqualTo(200);
    }

    @Test
    void the_newest_settings_reach_the_next_leader() {
        Sent watch = tabs.send("b", "store.settings", Value.Struct.EMPTY);
        tabs.execute("ALTER SYSTEM SET tombstone_ttl_hours = 5");
        tabs.execute("ALTER SYSTEM SET transaction_idle_timeout_seconds = 5");
        Value stale = watch.events().getLast();
        tabs.execute("ALTER SYSTEM SET tombstone_ttl_hours = 7");
        tabs.execute("ALTER SYSTEM RESET transaction_idle_timeout_seconds");
        Value newest = watch.events().getLast();
        tabs.cutPower(1);
        for (Value copy : List.of(stale, newest, stale)) {
            tabs.send("b", "store.settings", Value.Struct.EMPTY.with("changes", copy));
        }
        tabs.leader.host.settle();
        assertThat(tabs.leader.engine.database().parameters().notStandard())
                .containsExactly(new Settings.Setting("tombstone_ttl_hours", Value.of(7), null));
    }

    @Test
    void a_retried_change_of_a_setting_is_in_force_but_undoes_no_later_one() {
        Sent watch = tabs.send("b", "store.settings", Value.Struct.EMPTY);
        Sent first = tabs.execute("ALTER SYSTEM SET tombstone_ttl_hours = 5");
        tabs.execute("b", "ALTER SYSTEM SET tombstone_ttl_hours = 7");
        Value newest = watch.events().getLast();

        tabs.cutPower(1);
        tabs.send("b", "store.settings", Value.Struct.EMPTY.with("changes", newest));
        assertThat(tabs.resend(first).reply()).isEqualTo(first.reply());
        assertThat(tombstoneTtlHours()).isEqualTo(Value.of(7));

        // No page brings a copy to this leader.
        tabs.cutPower(1);
        tabs.resend(first).reply();
        assertThat(tombstoneTtlHours()).isEqualTo(Value.of(5));
    }

    private Value tombstoneTtlHours() {
        return tabs.leader
                .engine
                .database()
                .parameters()
                .show("tombstone_ttl_hours")
                .value();
    }

    @Test
    void separate_reads_differ_by_id_and_by_content() {
        Differ differ = new Differ();
        tabs.execute("INSERT INTO c DOCUMENTS ({'_id': 1, 'n': 1}), ({'_id': 2, 'n': 1}), ({'_id': 3, 'n': 1})")
                .reply();
        differ.difference(readAll());
        tabs.execute("DELETE FROM c WHERE _id = 1");
        tabs.execute("UPDATE c SET n = 2 WHERE _id = 3").reply();
        assertThat(differ.difference(readAll()))
                .isEqualTo(new Difference(List.of(), List.of(0), List.of(1), List.of()));
    }

    private List<ResultRow> readAll() {
        StatementRunner runner = tabs.leader.engine.engine().runner();
        try (Execution read = runner.begin("SELECT * FROM c ORDER BY _id", Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                .read()) {
            return read.rest();
        }
    }

    @Test
    void an_observer_sends_only_changed_rows_on_request() {
        tabs.execute("INSERT INTO c DOCUMENTS ({'_id': 1, 'n': 1}), ({'_id': 2, 'n': 2}), ({'_id': 3, 'n': 3})");
        Sent observer = tabs.send("a", "store.observe", Tabs.query("SELECT * FROM c ORDER BY n"));
        assertThat(Tabs.rows(observer.events().getFirst())).hasSize(3);
        tabs.execute("UPDATE c SET n = 4 WHERE _id = 1").reply();
        tabs.execute("UPDATE c SET n = 5 WHERE _id = 1").reply();
        assertThat(observer.events()).hasSize(1);
        tabs.send("a", "store.next", Value.Struct.EMPTY.with("observer", Value.of(observer.id())));
        assertThat(observer.events()).hasSize(2);
        assertThat(Tabs.rows(observer.events().getLast())).containsExactly(Json.parse("{\"_id\": 1, \"n\": 5}"));
        assertThat(Tabs.field(observer.events().getLast(), "runs")).isEqualTo(Json.parse("[1, 3]"));
    }

    @Test
    void an_observer_reports_a_schema_change_on_request() {
        tabs.execute("INSERT INTO c DOCUMENTS ({'_id': 1, 'n': 1, 'other': 1})");
        Sent observer = tabs.send("a", "store.observe", Tabs.query("SELECT * FROM c WHERE n > 0"));
        Runnable next =
                () -> tabs.send("a", "store.next", Value.Struct.EMPTY.with("observer", Value.of(observer.id())));
        assertThat(observer.events()).hasSize(1);

        tabs.execute("ALTER SYSTEM SET schema = 'COLLECTION c (n INTEGER)'").reply();
        assertThat(observer.events()).hasSize(1);
        next.run();
        assertThat(Tabs.rows(observer.events().getLast())).containsExactly(Json.parse("{\"_id\": 1, \"n\": 1}"));

        next.run();
        tabs.execute("ALTER SYSTEM SET schema = 'COLLECTION c (m INTEGER)'").reply();
        assertThat(Json.write(observer.events().getLast())).contains("n is not declared in c");

        next.run();
        tabs.execute("ALTER SYSTEM SET schema = 'COLLECTION c (n INTEGER)'").reply();
        assertThat(Tabs.rows(observer.events().getLast())).containsExactly(Json.parse("{\"_id\": 1, \"n\": 1}"));

        next.run();
        tabs.execute("ALTER SYSTEM RESET schema").reply();
        assertThat(observer.events()).hasSize(5);
        next.run();
        tabs.execute("UPDATE c SET n = 2").reply();
        assertThat(Tabs.rows(observer.events().getLast()))
                .containsExactly(Json.parse("{\"_id\": 1, \"n\": 2, \"other\": 1}"));
    }
}
