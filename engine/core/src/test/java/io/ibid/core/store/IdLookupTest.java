package io.ibid.core.store;

import static io.ibid.core.store.TestStore.CARS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryBudget;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A lookup by rules finds each record once that a scan would find. */
class IdLookupTest {
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 200 : 12;

    /** An index truncates values of this length. */
    private static final String LONG = "x".repeat(1_100);

    private static final List<String> VALUES = List.of(
            "0",
            "1",
            "2",
            "false",
            "\"\"",
            "\"a\"",
            "\"ab\"",
            "\"a%\"",
            "\"b\"",
            "[1]",
            "{\"co\":1,\"id\":\"a\"}",
            "{\"co\":2,\"id\":\"a\"}",
            '"' + LONG + "a\"",
            '"' + LONG + "b\"");

    private static final List<String> FIELDS = List.of("_id", "_id.co", "_id.job", "_id.job.co");

    private final TestStore store = new TestStore(1);
    private final SplittableRandom random = new SplittableRandom(1);
    private final Set<String> foundKinds = new TreeSet<>();

    @AfterEach
    void close() {
        store.close();
    }

    private static Rules rules(List<String> rules) {
        Value list = new Value.Array(rules.stream().<Value>map(Value::of).toList());
        return Permissions.parse("{\"read\": {\"queriesByCollection\": {\"cars\": " + Json.write(list) + "}}}")
                .read();
    }

    private static void index(TestStore store, boolean includeMissing, String... keys) {
        store.createIndex(keys[0], includeMissing, keys);
        store.work(Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    private static List<Record> lookUp(Published snapshot, Rules rules) {
        List<Record> found = new ArrayList<>();
        IdLookup.of(snapshot, CARS, rules.queries(CARS)).scanWhile(found::add);
        return found;
    }

    private List<Record> lookUp(String rule) {
        try (Published snapshot = store.store.published()) {
            return lookUp(snapshot, rules(List.of(rule)));
        }
    }

    /** The odd jobs are deleted. */
    private void storeJobs() {
        index(store, false, "_id.job");
        for (int job = 0; job < 20; job++) {
            String id = "{\"job\":" + job + "}";
            store.upsert("{\"_id\":" + id + "}");
            if (job % 2 == 1) {
                store.transact(t -> t.delete(CARS, DocumentId.of(Json.parse(id))));
            }
        }
    }

    @Test
    void a_list_may_be_empty_or_longer_than_a_predicate_index_allows() {
        storeJobs();
        assertThat(lookUp("_id.job IN []")).isEmpty();
        assertThat(lookUp("_id.other IN []")).isEmpty();
        assertThat(lookUp("_id.job IN [[MISSING], {'a': MISSING}, null, 1.5]")).isEmpty();
        assertThat(lookUp("_id.job IN " + IntStream.range(18, 3_000).boxed().toList()))
                .extracting(Record::isTombstone)
                .containsExactly(false, true);
    }

    @Test
    void the_ids_of_tombstones_count_as_a_cache() {
        MemoryBudget budget = new MemoryBudget(1 << 20);
        MemoryAccount memory = budget.openAccounts().of(MemoryUse.TOMBSTONE_INDEX);
        store.store.limitTombstoneIndex(memory);
        storeJobs();
        assertThat(lookUp("_id.job = 3")).hasSize(1);
        assertThat(memory.usedBytes()).isPositive();

        budget.emptyCaches();
        budget.openAccounts().of(MemoryUse.TOMBSTONE_INDEX).reserve(memory.shareBytes());
        assertThat(lookUp("_id.job = 3")).hasSize(1);
        assertThat(memory.usedBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            true                                    | []
            _id IN [{'co': 1}]                      | []
            _id LIKE 'north/%'                      | []
            _id.job IN [1, 2]                       | []
            _id.co = 1 AND _id.job IN [1, 2]        | []
            _id.co = 1 AND _id.team IN [1, 2]       | [_id.team]
            _id.co = 1 OR _id.job = 1 OR _id.by = 1 | [_id.by, _id.co]
            _id.job IS MISSING                      | [_id.job]
            _id.job != 1                            | null
            """)
    void a_rule_names_the_indexes_that_it_lacks(String rule, String missing) {
        index(store, false, "_id.job", "_id.co");
        Rules rules = rules(List.of(rule));
        try (Published snapshot = store.store.published()) {
            assertThat(String.valueOf(IdLookup.missingIndexes(
                            rules, CARS, snapshot.image().indexes().catalogue())))
                    .isEqualTo(missing);
        }
    }

    @Test
    @Tag("slow")
    void random_rules_find_what_a_scan_finds() {
        for (int seed = 0; seed < SEEDS; seed++) {
            try (TestStore here = new TestStore(1);
                    TestStore other = new TestStore(2)) {
                MemoryBudget budget = new MemoryBudget(seed % 4 == 0 ? 20_000 : 1 << 30);
                here.store.limitTombstoneIndex(budget.openAccounts().of(MemoryUse.TOMBSTONE_INDEX));
                index(here, true, "_id.job", "n");
                index(here, false, "-_id.co");
                index(here, false, "_id.job.co", "-n");
                runHistory(here, other);
            }
        }
        assertThat(foundKinds).containsExactly("document", "husk", "tombstone");
    }

    /** Also reads each snapshot after a newer one, as a slower session does. */
    private void runHistory(TestStore here, TestStore other) {
        List<String> ids = Stream.generate(this::randomId).limit(50).toList();
        ids.forEach(id -> here.upsert("{\"_id\":" + id + ",\"n\":0}"));
        TestUnit.pull(other, here);
        for (int round = 0; round < 25; round++) {
            try (Published older = here.store.published()) {
                for (int writes = random.nextInt(10); writes > 0; writes--) {
                    write(random.nextInt(3) == 0 ? other : here, pick(ids));
                }
                if (round % 6 == 5) {
                    TestUnit.pull(here, other);
                }
                try (Published newer = here.store.published()) {
                    compare(newer);
                    compare(older);
                }
            }
        }
    }

    private void write(TestStore target, String json) {
        DocumentId id = DocumentId.of(Json.parse(json));
        target.clock.nowMs += random.nextInt(1_000_000);
        String value = pick(List.of("1", "2", "{\"a\":1}"));
        switch (random.nextInt(8)) {
            case 0 -> target.transact(t -> t.evict(CARS, id));
            case 1, 2 -> target.upsert("{\"_id\":" + json + ",\"n\":" + value + "}");
            case 3, 4 -> target.transact(t -> t.update(CARS, id, List.of(TestStore.set("n", value)), Typing.FLEXIBLE));
            default -> target.transact(t -> t.delete(CARS, id));
        }
    }

    private void compare(Published snapshot) {
        List<String> texts =
                Stream.generate(this::randomRule).limit(random.nextInt(4)).toList();
        Rules rules = rules(texts);
        List<DocumentId> scanned = new ArrayList<>();
        snapshot.scanWhile(CARS, Span.ALL, record -> !rules.covers(CARS, record.id()) || scanned.add(record.id()));
        List<Record> found = lookUp(snapshot, rules);
        assertThat(found.stream()
                        .map(Record::id)
                        .filter(id -> rules.covers(CARS, id))
                        .sorted()
                        .toList())
                .as("%s", texts)
                .isEqualTo(scanned);
        found.forEach(record ->
                foundKinds.add(record.isTombstone() ? "tombstone" : record.isVisible(true) ? "document" : "husk"));
    }

    private String randomId() {
        return switch (random.nextInt(4)) {
            case 0 -> pick(VALUES);
            case 1 -> "{\"id\":" + random.nextInt(9) + ",\"job\":" + pick(VALUES) + "}";
            default -> "{\"co\":" + pick(VALUES) + ",\"job\":" + pick(VALUES) + "}";
        };
    }

    private String randomRule() {
        String field = pick(FIELDS);
        return switch (random.nextInt(10)) {
            case 0 -> "(" + randomRule() + ") AND (" + randomRule() + ")";
            case 1 -> "(" + randomRule() + ") OR (" + randomRule() + ")";
            case 2 -> field + pick(List.of(" < ", " >= ", " = ")) + pick(VALUES);
            case 3 -> field + " BETWEEN " + pick(VALUES) + " AND " + pick(VALUES);
            case 4 -> "starts_with(" + field + ", '" + pick(List.of("", "a", LONG)) + "')";
            case 5 -> field + " LIKE '" + pick(List.of("a%", "a_", "a", "a\\\\%", "x%b")) + "'";
            case 6 -> pick(List.of("_id.job IS MISSING", field + " = 1.0"));
            default ->
                field + " IN "
                        + Stream.generate(() -> pick(VALUES))
                                .limit(random.nextInt(8))
                                .toList();
        };
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
