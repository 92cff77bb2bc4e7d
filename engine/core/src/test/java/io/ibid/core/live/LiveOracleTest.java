package io.ibid.core.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.RestrictedOracleTest;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.SelectGenerator;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares observers with running their queries. Each delivery must equal the query's result at that commit, cover
 * whole commits, and come in order. When all work is done, each observer must have received the newest result.
 */
public class LiveOracleTest {
    private static final int RUNS = Boolean.getBoolean("ibid.long") ? 40_000 : 200;

    private static final List<String> VALUES = List.of(
            "1",
            "2",
            "3",
            "2.0",
            "2.5",
            "-7",
            "null",
            "true",
            "false",
            "\"x\"",
            "\"xy\"",
            "\"y\"",
            "[1,2]",
            "{\"b\":1}");

    /** Numbers whose sum rounds or overflows, and equal values that look different. */
    private static final List<String> AMOUNTS = List.of(
            "0.1",
            "0.2",
            "19.99",
            "1e16",
            "-1e16",
            "1.7e308",
            "9223372036854775807",
            "-9223372036854775808",
            "0",
            "0.0",
            "-0.0",
            "[1,2.0]",
            "[1.0,2]");

    /** Uses small thresholds, and sometimes a small heap, so that the rare paths run. */
    @Test
    @Tag("slow")
    void an_observer_has_what_its_query_answers() {
        int deliveries = 0;
        int kept = 0;
        int keptGroups = 0;
        int keptSubqueries = 0;
        for (long seed = 0; seed < RUNS; seed++) {
            try (Tuning.Scope scope = Tuning.tiny(seed).install()) {
                for (LiveRun.Watcher watcher : run(seed)) {
                    deliveries += watcher.deliveries;
                    kept += watcher.kept;
                    keptGroups += watcher.select.isGroupWise() ? watcher.kept : 0;
                    keptSubqueries += watcher.select.lookups() != null ? watcher.kept : 0;
                }
            }
        }
        assertThat(deliveries).isGreaterThan(RUNS * 20);
        assertThat(keptGroups).isGreaterThan(RUNS * 5);
        assertThat(keptSubqueries).isGreaterThan(RUNS);
        assertThat(kept).isGreaterThan(deliveries / 4).isLessThan(deliveries);
    }

    /** Plays one run under the tuning that is installed. */
    public static void check(long seed) {
        assertThat(run(seed)).isNotEmpty();
    }

    private static List<LiveRun.Watcher> run(long seed) {
        Random random = new Random(seed);
        MemoryAccount memory = memory(random.nextInt(4) == 0 ? 1 << 20 : 1 << 30);
        // Leaves a small heap only enough memory for one sort and a few results.
        long taken = random.nextInt(60_000);
        memory.reserve(taken);
        try (LiveRun live = new LiveRun(seed, memory)) {
            play(live, random);
            live.watchers.forEach(watcher -> watcher.query().close());
            assertThat(memory.usedBytes()).as("memory of closed observers").isEqualTo(taken);
            return live.watchers;
        } catch (RuntimeException | AssertionError failure) {
            throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
        }
    }

    private static MemoryAccount memory(long heapBytes) {
        return MemoryAccounts.ofHeap(heapBytes).of(MemoryUse.OBSERVERS);
    }

    private static void play(LiveRun live, Random random) {
        int documents = 5 + random.nextInt(40);
        if (random.nextBoolean()) {
            live.upsert(documents(random, documents, documents));
        }
        for (int i = 0; i < 40; i++) {
            if (live.watchers.size() < 12 && random.nextInt(3) == 0) {
                watch(live, random);
            }
            change(live, random, documents);
            for (int steps = random.nextInt(12); steps > 0; steps--) {
                live.step();
            }
            if (random.nextInt(6) == 0 && !live.watchers.isEmpty()) {
                LiveRun.Watcher watcher = live.watchers.get(random.nextInt(live.watchers.size()));
                if (random.nextInt(3) == 0) {
                    watcher.query().close();
                } else {
                    watcher.askForNext();
                }
            }
        }
        live.settle();
        for (LiveRun.Watcher watcher : live.watchers) {
            if (watcher.manual) {
                watcher.manual = false;
                watcher.askForNext();
            }
        }
        live.settle();
        for (LiveRun.Watcher watcher : live.watchers) {
            if (!watcher.query().isClosed()) {
                List<String> truth = live.now(watcher.select);
                if (!truth.equals(LiveRun.FAILED)) {
                    assertThat(watcher.lines())
                            .as(watcher.select.statement().text())
                            .isEqualTo(truth);
                }
            }
        }
    }

    private static void watch(LiveRun live, Random random) {
        try {
            Statement statement = Statement.prepare(select(random), StatementOptions.FLEXIBLE);
            if (random.nextInt(5) == 0) {
                statement = statement.restrictedTo(new RestrictedOracleTest.SomeIds(random.nextInt(100)));
            }
            LiveRun.Watcher watcher = live.watch(statement, "{\"p\":2,\"list\":[1,\"x\",null]}");
            watcher.manual = random.nextInt(4) == 0;
        } catch (QueryException nonsense) {
            assertThat(nonsense.code()).isIn(ErrorCode.QUERY_INVALID, ErrorCode.QUERY_EVALUATION);
        }
    }

    private static void change(LiveRun live, Random random, int documents) {
        switch (random.nextInt(8)) {
            case 0 -> live.delete(id(random, documents));
            case 1 -> live.commit(tx -> tx.evict("c", LiveRun.id(id(random, documents))));
            case 2 -> live.upsert(documents(random, documents, 1 + random.nextInt(documents)));
            case 3 ->
                live.commit(tx -> {
                    for (int i = random.nextInt(documents); i > 0; i--) {
                        tx.delete("c", LiveRun.id(id(random, documents)));
                    }
                });
            default -> live.upsert(documents(random, documents, 1 + random.nextInt(3)));
        }
    }

    private static Object id(Random random, int documents) {
        int id = random.nextInt(documents);
        return id % 3 == 0 ? (Object) id : "" + id;
    }

    private static String[] documents(Random random, int documents, int count) {
        String[] texts = new String[count];
        for (int i = 0; i < count; i++) {
            Object id = id(random, documents);
            StringBuilder document = new StringBuilder("{\"_id\":" + (id instanceof String ? "\"" + id + "\"" : id));
            for (String name : List.of("a", "b", "color", "n")) {
                if (random.nextInt(4) > 0) {
                    document.append(",\"").append(name).append("\":").append(value(random));
                }
            }
            document.append(",\"amount\":").append(AMOUNTS.get(random.nextInt(AMOUNTS.size())));
            if (random.nextInt(8) == 0) { // a few documents are far larger than the others
                document.append(",\"padding\":\"")
                        .append("x".repeat(1 << random.nextInt(15)))
                        .append('"');
            }
            texts[i] = document.append('}').toString();
        }
        return texts;
    }

    private static String value(Random random) {
        return VALUES.get(random.nextInt(VALUES.size()));
    }

    @Test
    void a_restart_delivers_no_older_result_than_a_run_in_flight() {
        for (long seed = 0; seed < 200; seed++) {
            MemoryAccount memory = memory(1 << 20);
            try (Tuning.Scope scope = Tuning.tiny(seed).install();
                    LiveRun live = new LiveRun(seed, memory)) {
                long taken = memory.freeBytes();
                memory.reserve(taken);
                live.upsert("{\"_id\":0}");
                LiveRun.Watcher watcher = live.watch("SELECT * FROM c");
                while (watcher.tasks.isEmpty()) {
                    assertThat(live.step()).isTrue();
                }
                memory.release(taken);

                live.live.restart();
                Random random = new Random(seed);
                live.upsert(documents(random, 10, 5));
                live.upsert(documents(random, 10, 5));
                live.settle();

                assertThat(watcher.lines()).isEqualTo(live.now(watcher.select));
            }
        }
    }

    @Test
    void a_join_runs_again_only_when_a_document_changes_that_may_have_a_part_in_it() {
        try (LiveRun live = new LiveRun(1, memory(1 << 30))) {
            LiveRun.Watcher watcher =
                    live.watch("SELECT l.n, r.n AS m FROM c l JOIN c r ON r._id = l.a AND r.b = 1 WHERE l.color = 'x'");
            live.settle();
            for (String unconcerned :
                    List.of("{\"_id\":\"1\",\"color\":\"y\",\"b\":2}", "{\"_id\":\"2\",\"a\":\"3\",\"n\":5}")) {
                live.upsert(unconcerned);
                live.settle();
                assertThat(watcher.deliveries).as(unconcerned).isEqualTo(1);
            }
            live.upsert("{\"_id\":\"2\",\"a\":\"3\",\"n\":5,\"color\":\"x\"}");
            live.upsert("{\"_id\":\"3\",\"b\":1,\"n\":6}");
            live.settle();
            assertThat(watcher.lines()).containsExactly("{\"_id\":{\"l\":\"2\",\"r\":\"3\"},\"m\":6,\"n\":5}");
            int queries = watcher.deliveries;
            live.upsert("{\"_id\":\"3\",\"b\":2}");
            live.settle();
            assertThat(watcher.lines()).isEmpty();
            assertThat(watcher.deliveries).isEqualTo(queries + 1);
        }
    }

    private static String join(Random random) {
        boolean right = random.nextInt(3) == 0;
        return "SELECT " + pick(random, "*", "l.a, r.n AS m", "COUNT(*)", "DISTINCT r.a") + " FROM c l "
                + (right ? "RIGHT JOIN" : pick(random, "JOIN", "LEFT JOIN")) + " c r ON "
                + (right ? "l._id = r." : "r._id = l.") + pick(random, "a", "n")
                + pick(random, "", " AND l." + comparison(random), " AND r." + comparison(random))
                + pick(random, "", " WHERE l." + comparison(random), " WHERE r." + comparison(random));
    }

    @Test
    void a_query_follows_the_collections_of_its_subqueries() {
        try (LiveRun live = new LiveRun(1, memory(1 << 30))) {
            live.upsert("{\"_id\":\"1\"}");
            LiveRun.Watcher watcher = live.watch("SELECT _id FROM c WHERE EXISTS (SELECT 1 FROM d"
                    + " WHERE d.open AND d.job = c._id AND d._id NOT IN (SELECT _id FROM e))");
            live.settle();
            insert(live, "d", "{\"_id\":1,\"job\":\"1\",\"open\":false}");
            assertThat(watcher.deliveries).isEqualTo(1);
            insert(live, "d", "{\"_id\":2,\"job\":\"1\",\"open\":true}");
            assertThat(watcher.lines()).hasSize(1);
            insert(live, "e", "{\"_id\":2}");
            assertThat(watcher.lines()).isEmpty();
        }
    }

    private static void insert(LiveRun live, String collection, String document) {
        live.commit(tx -> tx.insert(
                collection, (Value.Struct) Json.parse(document), Typing.FLEXIBLE, Target.Conflict.FAIL, false));
        live.settle();
    }

    private static String withSubquery(Random random) {
        String inner = " FROM c r WHERE " + pick(random, "true", comparison(random))
                + pick(
                        random,
                        "",
                        " AND r.a = l.a",
                        " AND r._id = l.n",
                        " AND r.n = l._id",
                        " AND r.n IN l.b",
                        " AND r.a = l.b AND r.n IN (l.n, 1)",
                        " AND r.n < l.n")
                + ")";
        String outer = " FROM c l WHERE " + pick(random, "true", comparison(random));
        return pick(
                random,
                "SELECT _id, (SELECT COUNT(*)" + inner + outer,
                "SELECT *" + outer + pick(random, " AND", " OR", " AND NOT") + " EXISTS (SELECT 1" + inner,
                "SELECT *" + outer + pick(random, " AND b", " AND _id", " AND n NOT") + " IN (SELECT n" + inner,
                "SELECT n" + outer + " AND EXISTS (SELECT 1" + inner + pick(random, "", " ORDER BY 1 DESC")
                        + " LIMIT 2 OFFSET 1",
                "SELECT (SELECT MIN(b)" + inner + outer
                        + " AND ANY v IN [a, n] SATISFIES EXISTS (SELECT 1 FROM c s WHERE s.b = v) END LIMIT 3",
                "SELECT *" + outer + " AND _id IN ARRAY (SELECT COUNT(*) FROM c s WHERE s.b = v) FOR v IN :list END",
                "SELECT COUNT(*)" + outer + " AND b IN (SELECT n" + inner,
                "SELECT *" + outer + " ORDER BY (SELECT MAX(n)" + inner + " LIMIT 2",
                "SELECT *" + outer + " LIMIT (SELECT COUNT(*) FROM c WHERE b = 1)");
    }

    private static String grouped(Random random) {
        String keys = pick(random, "", "", "a", "color", "b, a", "amount", "n + 1", "_id", "upper(color)");
        return "SELECT " + aggregate(random) + " AS x, " + aggregate(random) + pick(random, "", " * 2")
                + (keys.isEmpty() ? "" : pick(random, "", ", " + keys, ", " + keys)) + " FROM c"
                + pick(random, "", " WHERE " + condition(random))
                + (keys.isEmpty() ? "" : " GROUP BY " + keys)
                + pick(random, "", "", " HAVING " + aggregate(random) + " >= :p")
                + pick(random, "", " ORDER BY x", " ORDER BY COUNT(*) DESC")
                + pick(random, "", "", " LIMIT " + random.nextInt(4), " LIMIT 3 OFFSET 1");
    }

    private static String aggregate(Random random) {
        return random.nextInt(4) == 0
                ? "COUNT(*)"
                : pick(random, "COUNT", "SUM", "SUM", "AVG", "MIN", "MAX", "ARRAY_AGG") + "("
                        + pick(random, "amount", "amount", "amount * n", "n", "b", "a > 1", "abs(n)") + ")";
    }

    private static String select(Random random) {
        if (random.nextInt(4) == 0) {
            return grouped(random);
        }
        if (random.nextInt(10) == 0) {
            return join(random);
        }
        if (random.nextInt(5) == 0) {
            return withSubquery(random);
        }
        if (random.nextInt(3) == 0) {
            return new SelectGenerator(random.nextLong()).select();
        }
        StringBuilder text = new StringBuilder("SELECT ");
        text.append(pick(random, "*", "*", "a, b AS x", "c.*, MISSING a", "_id, n * 2 AS x", "COUNT(*)", "DISTINCT a"));
        text.append(" FROM c");
        boolean condition = random.nextInt(6) > 0;
        if (condition) {
            text.append(" WHERE ").append(condition(random));
        }
        List<String> order = new ArrayList<>();
        if (!text.toString().contains("COUNT") && !text.toString().contains("DISTINCT")) {
            for (int i = random.nextInt(3); i > 0; i--) {
                order.add(pick(random, "a", "b", "n", "x", "c._id", "n + 1", "color", "2") + pick(random, "", " DESC"));
            }
        }
        text.append(order.isEmpty() ? "" : " ORDER BY " + String.join(", ", order));
        if (random.nextBoolean()) {
            text.append(" LIMIT ").append(random.nextInt(8));
            text.append(random.nextInt(3) == 0 ? " OFFSET " + random.nextInt(4) : "");
        }
        return text.toString();
    }

    private static String condition(Random random) {
        String first = comparison(random);
        return switch (random.nextInt(4)) {
            case 0 -> first + " AND " + comparison(random);
            case 1 -> first + " OR " + comparison(random);
            default -> first;
        };
    }

    private static String comparison(Random random) {
        String field = pick(random, "a", "b", "color", "n", "_id", "c.a", "a.b");
        String value = value(random).replace('"', '\'');
        return switch (random.nextInt(10)) {
            case 0 -> field + " IN (" + value + ", 1, 'x')";
            case 1 -> field + " IN :list";
            case 2 -> field + " >= 1 AND " + field + " < 3";
            case 3 -> field + pick(random, " < ", " <= ", " > ", " >= ") + value;
            case 4 -> field + " BETWEEN 1 AND " + value;
            case 5 -> pick(random, "", "NOT ") + field;
            case 6 -> field + pick(random, " IS NULL", " IS MISSING", " IS NOT MISSING");
            case 7 -> field + " = :p";
            case 8 -> "repeat(color, 2) != " + value;
            default -> field + " = " + value;
        };
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
