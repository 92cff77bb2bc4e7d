package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.Schemas;
import io.ibid.core.query.data.IndexRows;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.DocumentRow;
import io.ibid.core.store.record.Overwrite;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.TypedFields;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The warnings and the costs of reading under a schema, and saving what was read. */
class SchemaReadTest {
    private static final DeclaredSchema SCHEMA = Schemas.parse(
            "COLLECTION c (r STRING REQUIRED, n INTEGER, t COUNTER, m (a INTEGER), o REGISTER (a INTEGER), os ARRAY (a INTEGER))");
    private static final Typing TYPING = new Typing(
            new TreeMap<>(), false, FieldType.MAP, SCHEMA.collections().get("c"));
    private static final IndexShape BY_N =
            new IndexShape("c", "by_n", List.of(new IndexShape.Key(Path.of("n"), false)), true);
    private static final String LEFT_OUT =
            "Document `_id = 2` of c: r is REQUIRED, but has no value, so the document is left out";

    private final SearchedStore store = new SearchedStore(1);

    SchemaReadTest() {
        store.index("by_n", IndexShape.Kind.ORDERED, "n");
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** Returns a statement's rows with single quotes, and then its warnings. */
    private List<String> run(StatementOptions options, String text) {
        List<String> lines = new ArrayList<>();
        store.options = options;
        store.store.transact(transaction -> {
            try (Result result = store.execute(transaction, text, Value.NULL)) {
                for (ResultRow row : result.rest()) {
                    lines.add((row.document() == null ? Json.write(row.value()) : TestStore.json(row.document()))
                            .replace('"', '\''));
                }
                result.warnings().stream()
                        .map(Warning::description)
                        .filter(line -> !line.contains(":q"))
                        .forEach(lines::add);
            }
        });
        return lines;
    }

    private List<String> declared(String text) {
        return run(StatementOptions.FLEXIBLE.withSchema(SCHEMA), text);
    }

    private List<String> stored(String text) {
        return run(StatementOptions.FLEXIBLE, text);
    }

    @Test
    void a_value_of_another_type_is_missing_with_one_warning_on_every_path() {
        stored("INSERT INTO c DOCUMENTS ({'_id': 1, 'r': 'a', 'n': 'x', 't': 3.5, 'os': [{'a': 'y'}, 4], 'more': 1})");
        String warning = "Document `_id = 1` of c: n is declared as INTEGER, but holds a string, so it is MISSING";
        assertThat(declared("SELECT * FROM c WHERE _id = 1"))
                .containsExactly(
                        "{'_id':1,'os':[{}],'r':'a'}",
                        warning,
                        "Document `_id = 1` of c: os[0].a is declared as INTEGER, but holds a string, so it is MISSING",
                        "Document `_id = 1` of c: os[1] is declared as an object, but holds an integer, so it is MISSING",
                        "Document `_id = 1` of c: t holds 3.5 as REGISTER, but this statement uses COUNTER, so it is MISSING"
                                + ". Declare one type for all writers, in their statements or their schema (at a server: ibid schema set)");
        assertThat(declared("SELECT n FROM c USE INDEX '' WHERE n IS MISSING ORDER BY n"))
                .containsExactly("{}", warning);
        assertThat(declared("SELECT _id FROM c WHERE n IS MISSING")).containsExactly("{'_id':1}", warning);
        assertThat(declared("SELECT _id FROM c USE INDEX '' WHERE n > 0")).containsExactly(warning);
        assertThat(declared("SELECT r FROM c")).containsExactly("{'r':'a'}");
    }

    @Test
    void only_mutations_find_a_document_without_a_required_field() {
        stored("INSERT INTO c DOCUMENTS ({'_id': 2, 'n': 1})");
        assertThat(declared("SELECT * FROM c")).containsExactly(LEFT_OUT);
        assertThat(declared("SELECT n FROM c WHERE n = 1")).containsExactly(LEFT_OUT);
        assertThat(declared("SELECT COUNT(*) AS k FROM c")).hasSize(2).startsWith("{'k':0}");
        assertThat(declared("UPDATE c SET n = 2 WHERE n = 1 RETURNING *")).containsExactly(LEFT_OUT);
        assertThat(declared("UPDATE c SET n = 3 WHERE n = 2 RETURNING _id, n")).containsExactly("{'_id':2,'n':3}");
        assertThat(declared("UPDATE c SET r = 'a' WHERE r IS MISSING RETURNING *"))
                .containsExactly("{'_id':2,'n':3,'r':'a'}");
        assertThat(declared("SELECT COUNT(*) AS k FROM c")).containsExactly("{'k':1}");
    }

    @Test
    void no_warning_reveals_an_unreadable_document() {
        stored("INSERT INTO c DOCUMENTS ({'_id': 1, 'r': 'a', 'n': 1}), ({'_id': 2, 'n': 'x'})");
        store.permitted = id -> id.value().equals(Value.of(1));
        assertThat(declared("SELECT n FROM c ORDER BY n")).containsExactly("{'n':1}");
        assertThat(declared("SELECT n FROM c USE INDEX '' WHERE n > 0")).containsExactly("{'n':1}");
        assertThat(declared("SELECT COUNT(*) AS k FROM c")).containsExactly("{'k':1}");
    }

    @Test
    void no_failure_reveals_the_hidden_values_of_an_unreadable_document() {
        stored("INSERT INTO c DOCUMENTS ({'_id': 1, 'r': 'a', 'os': [{'a': 1, 'z': 3}]}), ({'_id': 2, 'r': 'a'})");
        store.permitted = id -> false;
        store.mayWriteAll = true;
        String upsert = "INSERT INTO c DOCUMENTS ({'_id': %d, 'r': 'b', %s}) ON ID CONFLICT DO UPDATE";
        for (int id : List.of(1, 2)) {
            for (String field : List.of("'os': [{'a': 2}]", "'o': {'a': 2}")) {
                assertThatThrownBy(() -> declared(upsert.formatted(id, field)))
                        .hasMessageContaining("in a document that the credential may not read");
            }
            assertThat(declared(upsert.formatted(id, "'m': {'a': 2}"))).isEmpty();
        }
        assertThat(declared(upsert.formatted(3, "'os': [{'a': 2}]"))).isEmpty();
    }

    @Test
    void saving_a_document_keeps_what_the_schema_hides() {
        String whole = "{'_id':1,'m':{'a':1,'z':1},'n':'x','o':{'a':1,'z':2},'os':[{'a':1,'z':3},4],'r':'a','z':4}";
        stored("INSERT INTO COLLECTION c (o REGISTER) DOCUMENTS (" + whole + ")");
        String save = "INSERT INTO c DOCUMENTS (" + declared("SELECT * FROM c").getFirst() + ") ON ID CONFLICT DO ";
        assertThat(declared(save + "UPDATE_LOCAL_DIFF RETURNING _id")).isEmpty();
        assertThat(declared(save + "UPDATE RETURNING _id")).hasSize(1);
        assertThat(stored("SELECT * FROM c")).containsExactly(whole);

        declared("UPDATE c SET o = {'a': 1}, os = [{'a': 6}, {'a': 1}] WHERE _id = 1");
        assertThat(stored("SELECT o, os FROM c")).containsExactly("{'o':{'a':1,'z':2},'os':[{'a':6},{'a':1,'z':3},4]}");
    }

    @Test
    void only_plain_writes_take_the_fast_paths_under_a_schema() {
        String plain = "{\"_id\":1,\"m\":{\"a\":1},\"n\":1,\"o\":{\"a\":1},\"r\":\"a\"}";
        assertThat(new TypedFields(TYPING).arePlain(TestStore.struct(plain))).isTrue();
        assertThat(new TypedFields(TYPING).arePlain(TestStore.struct("{\"t\":1}")))
                .isFalse();
        run(StatementOptions.STRICT.withSchema(SCHEMA), "INSERT INTO c DOCUMENTS (" + plain + ")");
        assertThat(stored("SELECT field_types(c) AS v FROM c"))
                .containsExactly("{'v':[{'path':['o'],'type':'REGISTER'}]}");

        stored("UPDATE c SET t = 1 WHERE _id = 1");
        Record record = Objects.requireNonNull(
                store.store.store.head().record(new DocumentKey("c", DocumentId.of(Value.of(1)))));
        assertThat(Overwrite.of(record, List.of(TestStore.set("n", "2")), TYPING))
                .isNotNull();
        assertThat(Overwrite.of(record, List.of(TestStore.set("t", "2")), TYPING))
                .isNull();
    }

    @Test
    void a_clean_census_spares_the_tests_of_only_the_documents_that_it_has_seen() {
        stored("INSERT INTO c DOCUMENTS ({'_id': 1, 'r': 'a'}), ({'_id': 2, 'r': 'a'})");
        assertThat(declared("SELECT COUNT(*) AS k FROM c")).containsExactly("{'k':2}");
        stored("UPDATE c SET n = 1 UNSET r WHERE _id = 2");
        Source source = store.store.store.written().source(ReadSettings.SHOWN);
        assertThat(source.find("c", DocumentId.of(Value.of(1)), TYPING)).isExactlyInstanceOf(DocumentRow.class);
        assertThat(declared("SELECT * FROM c WHERE _id = 2")).containsExactly(LEFT_OUT);
        assertThat(declared("SELECT * FROM c")).containsExactly("{'_id':1,'r':'a'}", LEFT_OUT);
    }

    private void fill(int documents) {
        List<Value> all = new ArrayList<>();
        for (int i = 0; i < documents; i++) {
            all.add(TestStore.struct("{\"_id\":" + i + ",\"n\":1,\"r\":\"a\",\"more\":1}"));
        }
        store.run("INSERT INTO c DOCUMENTS (:q)", new Value.Array(all));
    }

    /** Returns the number of documents that a covering scan must read. */
    private static int fetched(Published state) {
        int fetched = 0;
        try (IndexRows rows = state.source(ReadSettings.SHOWN)
                .scanIndex(BY_N, Span.of(Value.of(1)), false, TYPING, Limits.of(0, 1 << 20))) {
            while (rows.next()) {
                fetched += rows.isExact() ? 0 : 1;
            }
        }
        return fetched;
    }

    private int fetched() {
        return fetched(store.store.store.written());
    }

    @Test
    void an_index_without_the_required_field_covers_all_but_the_documents_that_lack_it() {
        fill(600);
        assertThat(declared("EXPLAIN SELECT n FROM c WHERE n = 1"))
                .isEqualTo(stored("EXPLAIN SELECT n FROM c WHERE n = 1"));
        assertThat(fetched()).isEqualTo(600);
        assertThat(fetched()).isZero();
        stored("UPDATE c UNSET r WHERE _id = 0");
        try (Published older = store.store.store.published()) {
            stored("UPDATE c UNSET r WHERE _id < 3");
            assertThat(fetched()).isEqualTo(3);
            assertThat(fetched(older)).isEqualTo(1);
        }
    }

    @Test
    void an_index_covers_again_after_too_many_incomplete_documents_are_repaired() {
        try (Tuning.Scope scope = Tuning.production()
                .with(QueryThreshold.CENSUS_LISTED_DOCUMENTS, 3)
                .install()) {
            fill(20);
            stored("UPDATE c UNSET r WHERE _id < 3");
            assertThat(fetched()).isEqualTo(3);
            stored("UPDATE c UNSET r WHERE _id = 3");
            assertThat(fetched()).isEqualTo(20);
            declared("UPDATE c SET r = 'b' WHERE r IS MISSING");
            for (int i = 0; i < 10; i++) {
                assertThat(declared("SELECT COUNT(*) AS k FROM c")).containsExactly("{'k':20}");
            }
            assertThat(fetched()).isZero();
        }
    }

    @Test
    void a_count_is_right_after_the_tombstone_of_an_incomplete_document_is_purged() {
        fill(3);
        stored("UPDATE c UNSET r WHERE _id = 0");
        assertThat(declared("SELECT COUNT(*) AS k FROM c")).startsWith("{'k':2}");
        stored("DELETE FROM c WHERE _id = 0");
        store.store.advanceClock(10 * 3_600_000);
        Reaper reaper = new Reaper(new Reaper.Rule(3_600_000, 100, 100), token -> 0);
        while (!reaper.isDone()) {
            store.store.write(reaper.step(store.store.store.head(), ReaperTest.ALL));
        }
        assertThat(reaper.reaped()).isEqualTo(1);
        assertThat(declared("SELECT COUNT(*) AS k FROM c")).containsExactly("{'k':2}");
    }
}
