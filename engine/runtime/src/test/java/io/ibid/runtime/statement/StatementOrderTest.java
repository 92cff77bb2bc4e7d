package io.ibid.runtime.statement;

import static io.ibid.runtime.statement.StatementOrder.Access.EXCLUSIVE;
import static io.ibid.runtime.statement.StatementOrder.Access.READ;
import static io.ibid.runtime.statement.StatementOrder.Access.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatementOrderTest {
    private final Map<String, Runnable> running = new LinkedHashMap<>();
    private boolean isIdle;
    private final StatementOrder order = new StatementOrder(Runnable::run, idle -> isIdle = true);

    @Test
    void only_adjacent_reads_or_writes_run_together() {
        submit(WRITE, "insert", "update");
        submit(READ, "select", "count");
        submit(EXCLUSIVE, "create", "drop");
        submit(WRITE, "delete");

        assertThat(running).containsOnlyKeys("insert", "update");
        finish("update");
        assertThat(running).containsOnlyKeys("insert");
        finish("insert");
        assertThat(running).containsOnlyKeys("select", "count");
        finish("select", "count");
        assertThat(running).containsOnlyKeys("create");
        finish("create", "drop");
        assertThat(isIdle).isFalse();
        finish("delete");
        assertThat(isIdle).isTrue();
    }

    @Test
    void a_write_can_run_alone_only_before_a_second_one_has_started() {
        submit(WRITE, "first");
        assertThat(order.tryRunAlone()).isTrue();
        submit(WRITE, "second", "third");
        assertThat(running).containsOnlyKeys("first");

        finish("first");
        assertThat(order.tryRunAlone()).isFalse();
    }

    @Test
    void released_reads_overtake_the_waiting_writes() {
        submit(EXCLUSIVE, "create");
        submit(WRITE, "insert");
        submit(READ, "select");

        order.releaseReads();
        assertThat(running).containsOnlyKeys("create", "select");
        finish("create");
        assertThat(running).containsOnlyKeys("select", "insert");
    }

    private void submit(StatementOrder.Access access, String... names) {
        for (String name : names) {
            order.submit(access, finished -> running.put(name, finished));
        }
    }

    private void finish(String... names) {
        for (String name : names) {
            running.remove(name).run();
        }
    }
}
