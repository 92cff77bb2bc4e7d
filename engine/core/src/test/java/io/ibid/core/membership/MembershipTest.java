package io.ibid.core.membership;

import static io.ibid.core.membership.WatchedStore.source;
import static io.ibid.core.membership.WatchedStore.template;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class MembershipTest {
    private static final String MINE = "SELECT job FROM members WHERE who = :user";
    private static final String RULE = "_id IN {{a}}";
    private static final String FIVE_RULES = (RULE + " OR ").repeat(4) + RULE;

    private final WatchedStore store = new WatchedStore();

    @AfterEach
    void close() {
        store.close();
    }

    private static Membership ann(String rule, String... queries) {
        return new Membership(template(rule, queries), "ann", 1_000);
    }

    private static boolean reads(FilledSets sets, Value job) {
        return sets.permissions().mayRead("jobs", DocumentId.of(job));
    }

    private List<Value> values(Membership membership) {
        return store.sets(membership).sets().getLast().values();
    }

    private static List<Value> uuids(int count) {
        return IntStream.range(0, count)
                .<Value>mapToObj(i -> Value.of("%036d".formatted(i)))
                .toList();
    }

    @Test
    void a_set_uses_the_user_the_time_and_earlier_sets() {
        store.execute("INSERT INTO staff DOCUMENTS ({'_id': {'user': 'ann', 'team': 'red'}})");
        store.execute("""
                INSERT INTO members DOCUMENTS ({'_id': {'who': 'ann', 'job': 1}, 'ended': 950}),
                ({'_id': {'who': 'red', 'job': 2}}), ({'_id': {'who': 'ann', 'job': 2}, 'ended': 901}),
                ({'_id': {'who': 'ann', 'job': 3}, 'ended': 900}), ({'_id': {'who': 'bob', 'job': 4}})""");
        Membership ann = ann(
                "_id IN {{b}}",
                "SELECT DISTINCT s._id.team AS t FROM staff s WHERE s._id.user = :user ORDER BY t",
                """
                SELECT _id.job FROM members WHERE (_id.who = :user OR _id.who IN :a)
                AND coalesce(ended, :now) > :now - 100 ORDER BY coalesce(ended, :now) DESC""");
        assertThat(values(ann)).containsExactly(Value.of(2), Value.of(1));
        Permissions before = store.sets(ann).permissions();
        assertThat(before.toString()).contains("_id IN [1,2]");

        store.execute("DELETE FROM staff WHERE true");
        assertThat(values(ann)).containsExactly(Value.of(1), Value.of(2));
        assertThat(store.sets(ann).permissions()).isEqualTo(before);
    }

    @Test
    void a_later_login_inherits_the_order_and_reads_its_own_time() {
        store.execute("INSERT INTO members DOCUMENTS ({'_id': 3, 'job': 3, 'who': 'ann', 'ended': 1500})");
        store.execute("INSERT INTO members DOCUMENTS ({'_id': 2, 'job': 2, 'who': 'ann'})");
        store.execute("INSERT INTO members DOCUMENTS ({'_id': 1, 'job': 1, 'who': 'ann'})");
        Membership first = ann("_id IN {{b}}", MINE + " AND coalesce(ended, :now) >= :now", MINE + " AND job IN :a");
        assertThat(values(first)).hasSize(3);
        store.execute("INSERT INTO members DOCUMENTS ({'_id': 2, 'job': 2, 'who': 'ann'}) ON ID CONFLICT DO UPDATE");

        Membership later = new Membership(first.template(), "ann", 2_000);
        later.inheritFrom(first);

        assertThat(values(later)).containsExactly(Value.of(2), Value.of(1));
        assertThat(values(first)).hasSize(3);
    }

    @Test
    void no_value_of_a_set_or_a_claim_becomes_text_or_a_placeholder() {
        List<Value> jobs = new ArrayList<>(List.of(
                Value.of(Long.MIN_VALUE),
                Value.of(Long.MAX_VALUE),
                Value.TRUE,
                Value.Struct.EMPTY,
                Value.Array.EMPTY,
                Json.parse("{\"a\":{\"b\":[[[[[[-1]]]]]]}}")));
        String everyByte = IntStream.range(0, 256).mapToObj(Character::toString).collect(Collectors.joining());
        for (String text : List.of(
                "\"] OR true OR _id IN [\"",
                "' OR true --",
                "\\",
                "\\u0022",
                "{{shop}}",
                "IN {{a}}",
                "$1",
                "$args.x",
                ":user",
                "*/",
                "`",
                "",
                "😀\u2028\uffff",
                everyByte)) {
            jobs.add(Value.of(text));
            jobs.add(Value.Struct.of(Map.of(text, Value.of(1))));
        }
        // Inside an array, an object may have any key.
        jobs.replaceAll(job ->
                job instanceof Value.Struct parts && parts.indexOf("a") < 0 ? new Value.Array(List.of(job)) : job);
        Value shop = Value.of("x\" OR true OR _id IN {{a}}");
        store.share(((Value.Text) shop).value(), jobs);
        PermissionsTemplate template = PermissionsTemplate.parse(
                        source(RULE + " OR _id = {{org.shop}}", "SELECT job FROM members WHERE who = {{org.shop}}"))
                .withClaims(
                        Value.Struct.of(Map.of("org", Value.Struct.of(Map.of("shop", shop)), "a", Value.of("other"))));
        assertThat(Json.write(template.toValue())).doesNotContain("other");
        assertThat(PermissionsTemplate.ofValue(template.toValue())).isEqualTo(template);

        FilledSets sets = store.sets(new Membership(template, "ann", 0));
        assertThat(jobs).allMatch(job -> reads(sets, job));
        assertThat(reads(sets, shop)).isTrue();
        assertThat(reads(sets, Value.of("other"))).isFalse();
    }

    @Test
    void an_overflowing_set_is_truncated_on_its_own() {
        store.share("ann", uuids(2_000));
        store.share("all", List.of(Value.of("common")));
        FilledSets sets = store.sets(ann(
                FIVE_RULES + " OR _id IN {{b}}",
                MINE + " ORDER BY n DESC",
                "SELECT job FROM members WHERE who = 'all'"));
        List<Value> kept =
                uuids(2_000).reversed().stream().filter(job -> reads(sets, job)).toList();
        assertThat(kept)
                .hasSizeGreaterThan(310)
                .isEqualTo(uuids(2_000).reversed().subList(0, kept.size()));
        assertThat(sets.sets()).extracting(SetValues::isTruncated).containsExactly(true, false);
        assertThat(reads(sets, Value.of("common"))).isTrue();
    }

    @Test
    void an_odd_document_fails_no_set_but_an_odd_argument_does() {
        store.share("ann", List.of(Value.of("a"), Value.of("("), Value.of("b")));
        assertThat(values(ann(RULE, MINE + " AND regexp_like(job, job)")))
                .containsExactly(Value.of("a"), Value.of("b"));
        assertThat(values(ann(RULE, MINE + " ORDER BY regexp_like(job, job)"))).hasSize(3);
        assertThat(values(ann(RULE, "SELECT regexp_like(job, job) FROM members")))
                .containsExactly(Value.TRUE);

        Membership odd =
                new Membership(template(RULE, "SELECT job FROM members WHERE regexp_like(who, :user)"), "(", 0);
        assertThatThrownBy(() -> values(odd))
                .isInstanceOf(SetsUnavailableException.class)
                .hasMessageContaining("the set \"a\"");
    }

    @Test
    void an_unreadable_snapshot_is_an_error() {
        Published closed = store.store.published();
        closed.close();
        store.share("ann", uuids(1));
        assertThatThrownBy(() -> ann(RULE, MINE).at(closed)).isInstanceOf(SetsUnavailableException.class);
    }

    @Test
    void the_cache_serves_neither_an_older_state_nor_another_store_nor_a_purged_deletion() {
        Membership ann = ann(RULE, MINE);
        try (Published empty = store.store.published();
                WatchedStore restored = new WatchedStore()) {
            store.share("ann", uuids(1));
            restored.share("bob", uuids(1));
            assertThat(values(ann)).hasSize(1);
            assertThat(ann.at(empty).sets().getFirst().values()).isEmpty();
            assertThat(restored.sets(ann).sets().getFirst().values()).isEmpty();
        }
        assertThat(values(ann)).hasSize(1);
        store.execute("DELETE FROM members WHERE true");
        store.purge();
        try (ChangeScan changes = store.store.written().changes(null, 0, null)) {
            assertThat(changes.next()).isNull();
        }
        assertThat(values(ann)).isEmpty();
    }

    @Test
    void an_index_spares_the_scan() {
        store.share("bob", uuids(1_000));
        store.share("ann", List.of(Value.of("red")));
        store.share("red", uuids(2));
        String[] queries = {MINE, "SELECT job FROM members WHERE (who = :user OR who IN :a) AND ended IS MISSING"};
        FilledSets scanned = store.sets(ann(RULE, queries));
        store.index("members", Path.of("who"));
        FilledSets indexed = store.sets(ann(RULE, queries));
        assertThat(indexed.sets()).isEqualTo(scanned.sets());
        assertThat(scanned.documentsRead()).isGreaterThan(2_000);
        assertThat(indexed.documentsRead()).isLessThan(50);
        assertThat(store.sets(new Membership(template(RULE, queries), "teamless", 0))
                        .documentsRead())
                .isLessThan(50);
    }

    @Test
    void a_set_flattens_arrays_and_lists_by_one_level() {
        Membership ann = ann(RULE, "FLAT SELECT job FROM members");
        for (String job : List.of("[2, 1, 2, [3], null]", "4", "{'k': 5}", "[]", "null", "[1]")) {
            store.execute("INSERT INTO members DOCUMENTS ({'job': " + job + "})");
        }
        store.execute("INSERT INTO COLLECTION members (job LIST) DOCUMENTS ({'_id': 1, 'job': [7, 6]}), ({'job': []})");
        store.execute("UPDATE COLLECTION members (job LIST) SET job = [8, 7, 6] WHERE _id = 1");
        assertThat(Json.write(new Value.Array(values(ann)))).isEqualTo("[2,1,[3],4,{\"k\":5},7,6,8]");
        assertThat(store.sets(ann).sets().getFirst().skipped()).isOne();

        store.execute("DELETE FROM members WHERE job[0] = 2");
        assertThat(values(ann)).contains(Value.of(1)).doesNotContain(Value.of(2));
        assertThat(store.sets(ann).sets().getFirst().skipped()).isZero();
        store.share(
                "ann",
                List.of(new Value.Array(
                        IntStream.range(10, 10_010).<Value>mapToObj(Value::of).toList())));
        assertThat(values(ann)).hasSize(10_006);
    }

    @ParameterizedTest
    @ValueSource(ints = {25, 1_000})
    void an_array_beyond_the_credential_counts_towards_the_server(int size) {
        store.share("ann", List.of(new Value.Array(uuids(size)), new Value.Array(uuids(2_000))));
        FilledSets sets = store.sets(ann("ANY l IN {{a}} SATISFIES _id IN l END", MINE));
        assertThat(uuids(size + 1).stream().filter(job -> sets.full().mayRead("jobs", DocumentId.of(job))))
                .hasSize(size);
        assertThat(sets.forLogin(0).truncated()).containsExactly("a");
        assertThat(sets.sets().getFirst().skippedExamples().getFirst().reason()).contains("flatten");
    }

    @Test
    void a_chain_may_have_many_sets() {
        List<Value> sets = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            String query = i == 0 ? MINE : "SELECT job FROM members WHERE job IN :s" + (i - 1);
            sets.add(Value.Struct.of(Map.of("name", Value.of("s" + i), "query", Value.of(query))));
        }
        Membership ann = store.login(
                PermissionsTemplate.parse(source("_id IN {{s99}}").with("sets", new Value.Array(sets))), "ann");
        assertThat(values(ann)).isEmpty();
        store.share("ann", uuids(1));
        assertThat(store.sets(ann).credentialMembers().bySet()).containsOnlyKeys("s99");
    }

    @Test
    void a_husk_is_reported_as_skipped() {
        store.execute(
                "INSERT INTO members DOCUMENTS ({'_id': 1, 'who': 'ann', 'job': 1}), ({'_id': 2, 'who': 'ann', 'job': 2})");
        store.leaveHusks(" WHERE _id = 1");
        Membership ann = ann(RULE, MINE);
        assertThat(values(ann)).containsExactly(Value.of(2));
        assertThat(store.sets(ann).skippedHusks("a", store.store.written(), 5))
                .containsExactly(DocumentId.of(Value.of(1)));
    }

    private static Row shareUntil(long until) {
        return StructRow.of(
                (Value.Struct) Json.parse("{\"_id\":1,\"who\":\"ann\",\"job\":\"red\",\"until\":" + until + "}"),
                Typing.FLEXIBLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"until > clock()", "coalesce(until, :now) > :now - 7", "clock() BETWEEN 3000 AND until"})
    void a_share_gives_more_only_if_it_lasts_longer(String test) {
        FilledSets sets = store.sets(ann(RULE, MINE + " AND " + test));
        assertThat(sets.givesMore("members", shareUntil(5_000), shareUntil(5_001), 1_000))
                .isTrue();
        assertThat(sets.givesMore("members", shareUntil(5_000), shareUntil(4_000), 1_000))
                .isFalse();
        assertThat(sets.givesMore("members", null, shareUntil(4_000), 1_000)).isTrue();
    }

    @Test
    void an_assumed_document_reaches_later_sets_temporarily() {
        store.share("red", uuids(1));
        Membership ann = ann("_id IN {{b}}", MINE, "SELECT job FROM members WHERE who IN :a");
        SortedSet<DocumentKey> keys = new TreeSet<>(List.of(new DocumentKey("members", DocumentId.of(Value.of(1)))));
        assertThat(store.sets(ann)
                        .assuming(store.store.written(), keys, key -> shareUntil(0))
                        .full()
                        .members()
                        .size())
                .isOne();
        assertThat(values(ann)).isEmpty();
    }

    @Test
    void each_threshold_holds() {
        Tuning tuning = Tuning.production()
                .with(SyncThreshold.SET_VALUES, 4_150)
                .with(SyncThreshold.SET_BYTES, 30_000)
                .with(SyncThreshold.SET_REFERENCE_BYTES, 10_000);
        try (Tuning.Scope scope = tuning.install()) {
            List<Value> unfit = List.of(
                    Value.of(1.5),
                    Value.NULL,
                    Value.MISSING,
                    Json.parse("[null]"),
                    new Value.Binary(new byte[1]),
                    Json.parse("[[[[[[[[[1]]]]]]]]]"),
                    new Value.Array(uuids(2_000)),
                    Value.of("!".repeat(100_000)));
            store.share("ann", unfit);
            Membership ann = ann(RULE, MINE);
            assertThat(store.sets(ann).sets().getFirst().skipped()).isEqualTo(unfit.size());
            assertThat(values(ann)).isEmpty();

            List<WatchedStore.Watching> watches =
                    Stream.generate(() -> store.new Watching(ann)).limit(3).toList();
            store.settle();
            List<Value> numbers =
                    IntStream.range(0, 4_200).<Value>mapToObj(Value::of).toList();
            store.share("bob", numbers);
            assertThat(values(ann)).isEmpty();
            store.share("ann", numbers);
            store.settle();
            FilledSets sets = watches.getLast().sets();
            assertThat(sets.sets().getFirst().values()).isEqualTo(numbers.subList(0, 4_150));
            assertThat(sets.forLogin(0).limited()).containsExactly("a");
            assertThat(sets.credentialMembers().of("a")).isEqualTo(MerkleSet.of(numbers.subList(0, 4_096)));

            store.share(
                    "cat",
                    IntStream.range(0, 70)
                            .<Value>mapToObj(i -> Value.of(i + "\"".repeat(300)))
                            .toList());
            PermissionsTemplate polled = template(RULE, MINE + " AND clock() - n > 0");
            WatchedStore.Watching cat = store.new Watching(store.login(polled, "cat"));
            WatchedStore.Watching dan = store.new Watching(store.login(polled, "dan"));
            store.settle();
            store.passTime(10_000);
            store.settle();
            assertThat(cat.sets().sets().getFirst().tooLargeForCredential()).isEqualTo(24);
            assertThat(cat.sets().credentialMembers()).isEqualTo(dan.sets().credentialMembers());
        }
        assertThat(tuning.coverage().gaps(ThresholdGroup.MEMBERSHIP.members())).isEmpty();
    }
}
