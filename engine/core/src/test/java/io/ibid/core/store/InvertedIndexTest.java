package io.ibid.core.store;

import static io.ibid.core.query.data.IndexShape.Kind.ARRAY;
import static io.ibid.core.query.data.IndexShape.Kind.FULLTEXT;
import static io.ibid.core.store.TestStore.CARS;
import static io.ibid.core.store.TestStore.id;
import static io.ibid.core.store.TestStore.increment;
import static io.ibid.core.store.TestStore.set;
import static io.ibid.core.store.TestStore.struct;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.index.Entry;
import io.ibid.core.index.Index;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.InvertedReader;
import io.ibid.core.query.data.Postings;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Target.Conflict;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.search.Tokenizer;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.check.Finding;
import io.ibid.core.store.check.SalvageReport;
import io.ibid.core.store.decision.IndexWork;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.image.IndexStep;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentEntries;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The stored entries of full-text and array indexes. Closing a store checks them against its documents. */
class InvertedIndexTest {

    private static final String INVERTED_FORMAT = "ibid with full-text or array indexes, version";
    private static final Span TEA = Span.of(Value.of("tea"));

    private final TestStore store = new TestStore(1);

    @AfterEach
    void close() {
        store.close();
    }

    private void upsert(String json) {
        store.upsert(json.replace('\'', '"'));
    }

    private static InvertedReader open(Source source, IndexShape index, Typing typing) {
        return source.openInverted(index, typing, Limits.of(0, Long.MAX_VALUE));
    }

    private <T> T read(IndexShape index, boolean hideHusks, Function<InvertedReader, T> reading) {
        try (Published state = store.store.published();
                InvertedReader reader = open(state.source(new ReadSettings(hideHusks)), index, Typing.FLEXIBLE)) {
            return reading.apply(reader);
        }
    }

    private List<String> find(IndexShape index, Span span) {
        return read(index, false, reader -> ids(reader.postings(span)));
    }

    private List<String> loose(IndexShape index) {
        return read(index, false, reader -> ids(reader.loose()));
    }

    private static List<String> ids(Postings postings) {
        List<String> ids = new ArrayList<>();
        while (postings.next()) {
            ids.add(idOf(postings));
        }
        return ids;
    }

    private static String idOf(Postings postings) {
        return ((Value.Text)
                        DocumentId.readOrderedKey(new ByteReader(postings.id())).value())
                .value();
    }

    /** Returns a word without digits, which therefore has one form. */
    private static String word(int number) {
        return number == 0 ? "w" : word(number / 26) + (char) ('a' + number % 26);
    }

    private static String words(int count) {
        return IntStream.range(0, count).mapToObj(InvertedIndexTest::word).collect(Collectors.joining(" "));
    }

    private String stored(byte[] key) {
        try (Snapshot snapshot = store.storage.snapshot()) {
            return HexFormat.of().formatHex(Objects.requireNonNull(snapshot.get(key)));
        }
    }

    private static String format(MemoryStorage storage) {
        try (Snapshot snapshot = storage.snapshot()) {
            return Metadata.describeFormat(Objects.requireNonNull(snapshot.get(Keys.meta(Keys.FORMAT))));
        }
    }

    @Test
    void a_posting_counts_its_word_and_all_words_of_each_field() {
        upsert("{'_id':'a','name':'Green TEA','info':{'tags':['tea, or tea',7,'Crème']}}");
        IndexShape index = store.index("i", FULLTEXT, "name", "info.tags");
        upsert("{'_id':'b','name':'Team','other':'tea'}");

        assertThat(find(index, TEA)).containsExactly("a");
        assertThat(find(index, Span.of(Value.of("creme")))).containsExactly("a");
        assertThat(find(index, Span.prefix("tea"))).containsExactly("a", "b");
        List<Object> counts = read(index, false, reader -> {
            Postings tea = reader.postings(TEA);
            return List.of(
                    tea.next(),
                    List.of(tea.occurrences(0), tea.words(0), tea.isNested(0)),
                    List.of(tea.occurrences(1), tea.words(1), tea.isNested(1)));
        });
        assertThat(counts).containsExactly(true, List.of(1, 2, false), List.of(2, 4, true));
    }

    @Test
    void definitions_and_entries_keep_their_bytes() {
        upsert("{'_id':'a','n':'tea tea','t':[1]}");
        store.createIndex("o", true, "n");
        store.index("f", FULLTEXT, "t", "n");
        store.index("a", ARRAY, "t");

        assertThat(stored(Keys.meta(Keys.INDEXES, 1))).isEqualTo("0463617273016f01010001016e00");
        assertThat(stored(Keys.meta(Keys.INDEXES, 2))).isEqualTo("046361727301660002000101740001016e000102");
        assertThat(stored(Keys.meta(Keys.INDEXES, 3))).isEqualTo("04636172730161000100010174000200");
        assertThat(stored(HexFormat.of().parseHex("58023874656100386100"))).isEqualTo("0b08");
    }

    @Test
    void an_array_has_one_posting_for_each_distinct_element() {
        String begin = "x".repeat(2_000);
        IndexShape index = store.index("i", ARRAY, "t");
        upsert("{'_id':'a','t':[1,1.0,null,[2,{'k':3}],'%s1','%s2']}".formatted(begin, begin));
        upsert("{'_id':'b','t':[1.0,'%s3']}".formatted(begin));
        upsert("{'_id':'c','t':1}");
        upsert("{'_id':'d','t':{'k':1}}");

        assertThat(find(index, Span.of(Value.of(1)))).containsExactly("a", "b");
        assertThat(find(index, Span.of(Value.NULL))).containsExactly("a");
        assertThat(find(index, Span.of(Json.parse("[2.0,{\"k\":3}]")))).containsExactly("a");
        assertThat(find(index, Span.of(Value.of(2)))).isEmpty();
        assertThat(find(index, Span.of(Value.of(begin + "2")))).containsExactly("a", "b");
        assertThat(loose(index)).containsExactly("d");
    }

    @Test
    void entries_follow_a_merge_a_deletion_and_an_eviction() {
        IndexShape index = store.index("i", FULLTEXT, "name");
        try (TestStore other = new TestStore(2)) {
            List.of("a", "b", "c").forEach(id -> upsert("{'_id':'" + id + "','name':'tea'}"));
            TestUnit.pull(other, store);
            other.clock.nowMs += 1_000;
            other.update("a", set("name", "\"coffee\""));
            TestUnit.pull(store, other);
        }
        store.delete("b");
        assertThat(find(index, TEA)).containsExactly("c");
        store.evict("c");
        assertThat(find(index, Span.prefix(""))).containsExactly("a");
        assertThat(find(index, Span.of(Value.of("coffee")))).containsExactly("a");
    }

    @Test
    void a_husk_has_postings_unless_husks_are_hidden() {
        List<IndexShape> indexes = List.of(store.index("f", FULLTEXT, "t"), store.index("a", ARRAY, "t"));
        upsert("{'_id':'a'}");
        upsert("{'_id':'b'}");
        try (TestStore other = new TestStore(2)) {
            TestUnit.pull(other, store);
            store.delete("a");
            store.delete("b");
            other.update("a", set("t", "[\"tea\"]"));
            other.update("b", set("t", "\"tea " + words(10_000) + "\""));
            TestUnit.pull(store, other);
        }
        for (IndexShape index : indexes) {
            assertThat(find(index, TEA)).containsExactly("a");
            List<String> shown = read(index, true, reader -> ids(reader.postings(TEA)));
            assertThat(shown).isEmpty();
        }
        assertThat(loose(indexes.getFirst())).containsExactly("b");
        List<String> shown = read(indexes.getFirst(), true, reader -> ids(reader.loose()));
        assertThat(shown).isEmpty();
    }

    @Test
    void a_document_is_loose_if_its_entries_would_be_too_many_too_large_or_incomplete() {
        IndexShape index = store.index("i", FULLTEXT, "t");
        String longId = "y".repeat(4_000);
        upsert("{'_id':'full','t':'tea %s'}".formatted(words(9_999)));
        upsert("{'_id':'more','t':'tea %s'}".formatted(words(10_000)));
        upsert("{'_id':'%s','t':'tea %s'}".formatted(longId, words(300)));
        upsert("{'_id':'hidden','t':'tea'}");
        upsert("{'_id':'elsewhere','t':'tea','n':'text'}");
        store.clock.nowMs++;
        store.update("hidden", increment("t", 1));
        store.update("elsewhere", increment("n", 1));

        assertThat(find(index, TEA)).containsExactly("elsewhere", "full");
        assertThat(loose(index)).containsExactly("hidden", "more", longId);
    }

    @Test
    void postings_are_exact_unless_the_typing_may_hide_a_field() {
        IndexShape top = store.index("top", FULLTEXT, "t");
        IndexShape nested = store.index("nested", FULLTEXT, "m.t");
        Typing declared = new Typing(new TreeMap<>(Map.of(Path.of("t"), FieldType.COUNTER)), false);
        List<Boolean> exact = new ArrayList<>();
        try (Published state = store.store.published()) {
            for (IndexShape index : List.of(top, nested)) {
                for (Typing typing : List.of(Typing.FLEXIBLE, Typing.STRICT, declared)) {
                    try (InvertedReader reader = open(state.source(ReadSettings.SHOWN), index, typing)) {
                        exact.add(reader.isExact());
                    }
                }
            }
        }
        assertThat(exact).containsExactly(true, true, false, true, false, true);
    }

    @Test
    void a_transaction_reads_its_own_writes_up_to_the_opening_of_the_reader() {
        IndexShape index = store.index("i", FULLTEXT, "t");
        List.of("a", "c", "e", "g", "i").forEach(id -> upsert("{'_id':'" + id + "','t':'tea'}"));
        Transaction tx = store.store.head().transaction(store.settings);
        tx.insert(CARS, struct("{\"_id\":\"b\",\"t\":\"tea\"}"), Typing.FLEXIBLE, Conflict.FAIL, false);
        tx.update(CARS, id("c"), List.of(set("t", "\"coffee\"")), Typing.FLEXIBLE);
        tx.update(CARS, id("g"), List.of(set("t", "\"tea tea\"")), Typing.FLEXIBLE);
        tx.delete(CARS, id("e"));
        tx.savepoint();
        try (InvertedReader reader = open(tx.source(), index, Typing.FLEXIBLE)) {
            tx.evict(CARS, id("a"));
            tx.delete(CARS, id("b"));
            try (InvertedReader later = open(tx.source(), index, Typing.FLEXIBLE)) {
                assertThat(ids(later.postings(TEA))).containsExactly("g", "i");
            }
            assertThat(ids(reader.postings(TEA))).containsExactly("a", "b", "g", "i");
            assertThat(reader.row(id("b").orderedKey())).isNotNull();
            Postings tea = reader.postings(TEA);
            assertThat(tea.seek(id("c").orderedKey()) && tea.seek(id("g").orderedKey()))
                    .isTrue();
            assertThat(idOf(tea) + tea.occurrences(0)).isEqualTo("g2");
            assertThat(tea.seek(id("j").orderedKey())).isFalse();
        }
        tx.rollbackToSavepoint();
        try (InvertedReader reader = open(tx.source(), index, Typing.FLEXIBLE)) {
            assertThat(ids(reader.postings(TEA))).containsExactly("a", "b", "g", "i");
        }
        store.write(tx.seal());
        assertThat(find(index, TEA)).containsExactly("a", "b", "g", "i");
    }

    @Test
    void the_steps_of_a_build_and_of_a_drop_are_bounded_in_entries() {
        IntStream.range(0, 5).forEach(i -> upsert("{'_id':'d%d','t':'%s'}".formatted(i, words(5_000))));
        store.createIndex("i", FULLTEXT, "t");
        assertThat(stepSizes()).containsExactly(20_000, 5_000);
        store.dropIndex("i");
        assertThat(stepSizes()).containsExactly(20_000, 5_000);
    }

    private List<Integer> stepSizes() {
        List<Integer> sizes = new ArrayList<>();
        while (IndexWork.next(store.store.head(), Integer.MAX_VALUE) instanceof Change.Indexing change) {
            sizes.add(
                    change.step() instanceof IndexStep.Build build
                            ? build.entries().size()
                            : ((IndexStep.Clear) change.step()).keys().size());
            store.write(change);
        }
        return sizes;
    }

    @Test
    void the_estimate_of_a_prefix_counts_entries() {
        IndexShape index = store.index("i", FULLTEXT, "t");
        IntStream.range(0, 100).forEach(i -> upsert("{'_id':'d%d','t':'%s'}".formatted(i, words(20))));
        try (Published state = store.store.published()) {
            Source source = state.source(ReadSettings.SHOWN);
            assertThat(source.estimate(index, Span.of(Value.of(word(1))))).isBetween(50L, 200L);
            assertThat(source.estimate(index, Span.prefix("w"))).isBetween(1_000L, 4_000L);
            assertThat(source.estimate(index, TEA)).isZero();
        }
    }

    @Test
    void a_salvage_repairs_each_bad_entry_that_the_check_finds() {
        upsert("{'_id':'a','t':'green tea'}");
        IndexShape shape = store.index("i", FULLTEXT, "t");
        Index index = store.store.head().indexes().finished(shape);
        List<Entry> entries = DocumentEntries.of(index, Objects.requireNonNull(store.record("a")));
        MemoryStorage damaged = store.storage.fork();
        Batch batch = new Batch();
        batch.remove(entries.get(0).key());
        batch.put(entries.get(1).key(), new byte[] {2});
        batch.put(index.format().word("coffee", id("a"), new byte[0]).key(), new byte[] {4});
        damaged.write(batch);

        TestStore opened = new TestStore(1, damaged);
        assertThat(opened.check())
                .map(Finding::problem)
                .containsExactly(
                        "it is missing: i of cars, document a",
                        "its value is wrong: i of cars, document a",
                        "it is orphaned: i of cars, document a");
        opened.store.close();
        TestStore.salvage(damaged, true, SalvageReport.NONE);
        assertThat(opened.check()).isEmpty();
        assertThat(format(damaged)).startsWith(INVERTED_FORMAT);
    }

    @Test
    void the_store_has_another_format_only_while_it_has_such_an_index() {
        upsert("{'_id':'a','t':['tea']}");
        store.index("f", FULLTEXT, "t");
        assertThat(format(store.storage)).isEqualTo(INVERTED_FORMAT + " 2");
        store.createIndex("a", ARRAY, "t");
        store.dropIndex("f");
        assertThat(format(store.storage)).isEqualTo(INVERTED_FORMAT + " 1");
        store.dropIndex("a");
        assertThat(format(store.storage)).isEqualTo("ibid 1");
        assertThat(stored(Keys.meta(Keys.INDEXES, 1)))
                .as("a dropped definition, as older releases read it")
                .isEqualTo("0463617273016600010001017402");
    }

    @Test
    void a_store_with_another_word_table_is_refused() {
        store.index("f", FULLTEXT, "t");
        MemoryStorage newer = store.storage.fork();
        Batch batch = new Batch();
        batch.put(
                Keys.meta(Keys.FORMAT),
                new ByteWriter()
                        .text(INVERTED_FORMAT)
                        .varint(Tokenizer.VERSION + 1)
                        .toByteArray());
        newer.write(batch);
        assertThatThrownBy(() -> new TestStore(1, newer))
                .hasMessageContaining("its format is \"" + INVERTED_FORMAT + " 3\"");
    }
}
