package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.IndexShape.Kind;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.execution.Result;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The plans of searches, and how many entries and documents they read. */
@Tag("slow")
class SearchPlanTest {
    private static final String SEARCH = "SELECT * FROM c WHERE MATCH([name, text], :q)";
    private static final String BEST = SEARCH + " ORDER BY RANK([name, text], :q, [2, 1]) DESC, _id LIMIT 20";

    /** Returns documents of which all have {@code the} and a word with {@code w}, and the last tenth one with {@code z}. */
    private static SearchedStore filled(int count) {
        List<Value> documents = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String name = (i % (count / 3) == 7 ? "saffron" : "tea") + (i >= count * 9 / 10 ? " z" + i + " zz" : "");
            documents.add(Json.parse("{\"_id\":" + i + ",\"n\":" + i + ",\"name\":\"" + name + "\",\"tags\":[" + i / 2
                    + "],\"text\":\"the w" + (count - i) + " wide".repeat(i * 7 % 5) + "\"}"));
        }
        SearchedStore store = new SearchedStore(1);
        store.run("INSERT INTO c DOCUMENTS (:q)", new Value.Array(documents));
        store.index("words", Kind.FULLTEXT, "name", "text");
        store.index("tags", Kind.ARRAY, "tags");
        store.index("n", Kind.ORDERED, "n");
        return store;
    }

    /** The index entries and the documents that a search has read. */
    private record Work(long entries, long documents) {}

    /** Runs a statement, checks its rows against those of a scan, and returns its work. */
    private static Work work(SearchedStore store, String statement, String query) {
        List<String> rows = store.run("PROFILE " + statement, query);
        Value profile = Json.parse(rows.removeLast());
        assertThat(rows).isEqualTo(store.run(statement.replace("FROM c", "FROM c USE INDEX ''"), query));
        return new Work(passedOn(profile, "searchScan"), passedOn(profile, "fetch"));
    }

    /** Returns how many rows an operator of a profile has passed on. */
    private static long passedOn(Value profile, String name) {
        Value.Struct request = (Value.Struct) ((Value.Struct) profile).get("~request_profile");
        for (Value child : ((Value.Array) ((Value.Struct) request.get("plan")).get("children")).elements()) {
            if (child instanceof Value.Struct operator
                    && operator.get("#operator").equals(Value.of(name))) {
                return ((Value.Struct) operator.get("#stats")).get("documentsOut") instanceof Value.Int out
                        ? out.value()
                        : 0;
            }
        }
        throw new AssertionError("no " + name + " in " + Json.write(profile));
    }

    @Test
    void a_rare_word_costs_the_same_among_ten_times_the_documents() {
        try (SearchedStore few = filled(150);
                SearchedStore many = filled(1_500)) {
            for (String query :
                    List.of("saffron", "the saffron", "saffron w*", "saffron NOT wide", "saffron OR nothing")) {
                Work work = work(many, SEARCH, query);
                assertThat(work.entries()).as(query).isLessThan(10);
                assertThat(work.documents()).as(query).isLessThan(4);
                assertThat(work.entries())
                        .as(query)
                        .isLessThan(work(few, SEARCH, query).entries() + 2);
            }
            // The index on n provides the order, but would be read to its end.
            assertThat(work(many, SEARCH + " ORDER BY n LIMIT 5", "saffron")).isEqualTo(new Work(3, 3));
            assertThat(work(many, "SELECT * FROM c WHERE 9 IN tags", "")).isEqualTo(new Work(2, 2));
        }
    }

    @Test
    void an_index_serves_a_search_that_an_empty_box_turns_off() {
        try (SearchedStore store = filled(150)) {
            String statement = "SELECT * FROM c WHERE :q = '' OR MATCH(name, :q || '*') = true";
            assertThat(work(store, statement, "saff")).isEqualTo(new Work(3, 3));
            assertThat(store.run(statement, "")).hasSize(150);
        }
    }

    @Test
    void an_array_index_serves_up_to_64_alternative_elements() {
        try (SearchedStore store = filled(1_500)) {
            String statement = "SELECT * FROM c WHERE array_contains_any(tags, array_range(0, 64))";
            assertThat(work(store, statement, "")).isEqualTo(new Work(128, 128));
            String more = statement.replace("64", "65");
            assertThat(store.run("EXPLAIN " + more, "").getFirst()).doesNotContain("searchScan");
            assertThat(store.run(more, "")).hasSize(130);
        }
    }

    @Test
    void a_prefix_orders_ids_of_all_types_and_lengths() {
        try (SearchedStore store = filled(150)) {
            List<Value> documents = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                String text = "\"" + "é".repeat(i / 3) + "\"";
                String id = i % 3 == 0 ? text : i % 3 == 1 ? "{\"k\":" + text + "}" : "" + -i * i * i;
                String words = " w" + i * 7 % 31 + " wa wb".repeat(i % 4);
                documents.add(Json.parse("{\"_id\":" + id + ",\"text\":\"" + words + "\"}"));
            }
            store.run("INSERT INTO c DOCUMENTS (:q)", new Value.Array(documents));
            assertThat(work(store, SEARCH.replace("*", "_id") + " ORDER BY _id", "w*")
                            .documents())
                    .isZero();
            assertThat(work(store, BEST, "w*").documents()).isZero();
        }
    }

    @Test
    void the_first_and_the_best_rows_need_few_documents() {
        try (SearchedStore store = filled(1_500)) {
            assertThat(work(store, SEARCH + " LIMIT 20", "the")).isEqualTo(new Work(20, 20));
            assertThat(work(store, SEARCH + " LIMIT 20", "w*")).isEqualTo(new Work(0, 20));
            // The first documents lack the prefix, so the search continues in the index.
            Work late = work(store, SEARCH + " LIMIT 1", "z*");
            assertThat(late.entries()).isEqualTo(600); // such as z1234 and its part z
            assertThat(late.documents()).isBetween(2L, 100L);
            // Only the sort reads documents: the 20 that it returns.
            assertThat(work(store, BEST, "tea wide").documents()).isZero();
            assertThat(work(store, BEST, "w*").documents()).isZero();
            assertThat(work(store, BEST.replace(" ORDER", " AND n % 2 = 0 ORDER"), "wide")
                            .documents())
                    .isLessThan(300);
            assertThat(work(store, SEARCH.replace("*", "COUNT(*)"), "the")).isEqualTo(new Work(1_500, 0));
        }
    }

    @Test
    void a_prefix_that_exceeds_the_memory_is_read_in_windows() {
        try (SearchedStore store = filled(1_500)) {
            long once = work(store, BEST, "w*").entries();
            store.memoryBytes = 256 << 10;
            assertThat(work(store, BEST, "w*").entries()).isGreaterThan(once);
            assertThat(work(store, SEARCH.replace("*", "_id"), "w* NOT z*").documents())
                    .isZero();
        }
    }

    @Test
    void plans_and_profiles_show_nothing_of_unreadable_documents() {
        List<String> seen = new ArrayList<>();
        for (boolean hasOthers : new boolean[] {true, false}) {
            try (SearchedStore store = filled(150)) {
                store.run("EVICT FROM c WHERE n % 2 = 0 AND NOT :q", Value.of(hasOthers));
                store.permitted = id -> id.value() instanceof Value.Int number && number.value() % 2 == 1;
                seen.add(store.run("PROFILE " + BEST, "w* OR the saffron") + ""
                        + store.run("EXPLAIN " + SEARCH, "z136"));
            }
        }
        assertThat(seen.getFirst()).contains("searchScan").isEqualTo(seen.getLast());
    }

    @Test
    void a_query_causes_its_warning_although_no_document_is_tested() {
        try (SearchedStore store = filled(30)) {
            for (Value query : List.of(Value.of(1), Value.of("nothing ".repeat(33)))) {
                List<Warning> warnings = new ArrayList<>();
                store.store.transact(transaction -> {
                    try (Result result = store.execute(transaction, SEARCH, query)) {
                        assertThat(result.rest()).isEmpty();
                        warnings.addAll(result.warnings());
                    }
                });
                assertThat(warnings).hasSize(1);
            }
        }
    }

    @Test
    void an_inverted_index_serves_only_matching_conditions() {
        try (SearchedStore store = filled(30)) {
            String both = "EXPLAIN SELECT * FROM c $ WHERE MATCH(name, :q) AND array_contains(tags, 3) AND n = 6";
            for (String index : List.of("words", "tags", "n")) {
                assertThat(store.run(both.replace("$", "USE INDEX '" + index + "'"), "tea")
                                .getFirst())
                        .contains("\"index\":\"" + index + "\"");
            }
            for (String rest : List.of(
                    "WHERE name = 'tea'", "ORDER BY tags", "WHERE MATCH([name, n], :q)", "WHERE NOT MATCH(name, :q)")) {
                assertThat(store.run("EXPLAIN SELECT name FROM c USE INDEX 'words' " + rest, "tea")
                                .getFirst())
                        .doesNotContain("\"index\"");
            }
        }
    }

    @Test
    void only_the_first_searches_of_a_statement_are_planned() {
        try (SearchedStore store = filled(30)) {
            String rare = "MATCH(name, 'saffron')";
            assertThat(work(store, SEARCH + " AND MATCH(text, :q)".repeat(62) + " AND " + rare, "the"))
                    .isEqualTo(new Work(3, 3));
            assertThat(work(store, SEARCH + " AND MATCH(text, :q)".repeat(63) + " AND " + rare, "the"))
                    .isEqualTo(new Work(30, 30));
        }
    }

    @Test
    void advise_proposes_the_missing_index() {
        try (SearchedStore store = filled(30)) {
            assertThat(store.run("ADVISE SELECT * FROM c WHERE MATCH([title, a.b], :q)", "tea")
                            .getFirst())
                    .contains(
                            "CREATE FULLTEXT INDEX IF NOT EXISTS adv_c_title_a_b_words ON default:`c` (`title`, `a`.`b`)");
            assertThat(store.run("ADVISE SELECT * FROM c WHERE :q IN labels OR MATCH(name, :q)", "tea")
                            .getFirst())
                    .contains("CREATE INDEX IF NOT EXISTS adv_c_labels_elements ON default:`c` (DISTINCT `labels`)")
                    .contains("1 index suggested");
            assertThat(store.run("ADVISE SELECT * FROM c WHERE MATCH(name, :q)", "tea")
                            .getFirst())
                    .contains("optimal indexes already exist");
        }
    }
}
