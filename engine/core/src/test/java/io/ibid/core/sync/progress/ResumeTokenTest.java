package io.ibid.core.sync.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Queries that are wanted no more, and what is remembered of them. */
class ResumeTokenTest {
    private static final long NOW = 1_700_000_000_000L;

    private static QueryKey query(String collection) {
        return new QueryKey("SELECT * FROM `" + collection + "`", Value.Struct.EMPTY);
    }

    private static SortedSet<QueryKey> queries(int count) {
        SortedSet<QueryKey> queries = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            queries.add(query("c" + i));
        }
        return queries;
    }

    private static ResumeToken token(SortedSet<QueryKey> complete) {
        SortedMap<String, Long> tags = new TreeMap<>();
        tags.put("c1", 1L);
        return new ResumeToken(100, 7, EvictionPosition.after(50), complete, tags, new TreeMap<>(), 9, null);
    }

    @Test
    void a_query_is_parked_where_it_stood_with_the_filter_of_its_collection() {
        ResumeToken token = token(queries(2)).restrictedTo(new TreeSet<>(), NOW);
        assertThat(token.complete()).isEmpty();
        assertThat(token.parked().get(query("c0")))
                .isEqualTo(new ResumeToken.ParkedPosition(100, 7, 0, NOW + SyncThreshold.PARKED_QUERY_MS.value()));
        assertThat(token.parked().get(query("c1")))
                .isEqualTo(new ResumeToken.ParkedPosition(100, 7, 1, NOW + SyncThreshold.PARKED_QUERY_MS.value()));
        assertThat(ResumeToken.decode(token.encode())).isEqualTo(token);
    }

    @Test
    void a_position_among_the_evictions_of_one_commit_is_stored() {
        EvictionPosition position = new EvictionPosition(51, new DocumentKey("cars", DocumentId.of(Value.of("c"))));
        ResumeToken token = token(queries(2)).advanced(200, 8, position, queries(2), new TreeMap<>(), NOW);
        assertThat(ResumeToken.decode(token.encode())).isEqualTo(token);
        assertThat(token.asOf()).isEqualTo(50);
    }

    private static ResumeToken partialAt(long commit, long baseline) {
        DocumentKey document = new DocumentKey("c0", DocumentId.of(Value.of("c")));
        Message.LaneCheckpoint checkpoint = new Message.LaneCheckpoint(commit, document, 90, 7, null, baseline);
        return token(queries(0)).withPartial(new ResumeToken.Partial(queries(1), checkpoint, Message.NO_TAGS));
    }

    @Test
    void a_checkpoint_in_id_order_is_stored_as_one_that_earlier_releases_reject() {
        assertThat(ResumeToken.decode(partialAt(80, 80).encode())).isEqualTo(partialAt(80, 80));
        assertThat(partialAt(80, 80).encode()).isEqualTo(partialAt(90 + 80, 0).encode());
        assertThat(ResumeToken.decode(partialAt(90, 80).encode())).isEqualTo(partialAt(90, 0));
    }

    /** Stores hold these bytes, so they never change. */
    @Test
    void format_6_has_fixed_bytes() {
        byte[] stored = HexFormat.of()
                .parseHex(
                        "06" // the format
                                + "6400000007" // commit 100, and its chain
                                + "32" // evictions are reported up to commit 50,
                                + "0463617273026163" // and those of the next up to the document "c" of cars
                                + "011253454c454354202a2046524f4d2060633060" // one complete query,
                                + "a0" // without arguments
                                + "010263310000000000000001" // one tag
                                + "000900"); // nothing parked, compared at 9 ms, no partial backfill
        EvictionPosition position = new EvictionPosition(51, new DocumentKey("cars", DocumentId.of(Value.of("c"))));
        ResumeToken token =
                new ResumeToken(100, 7, position, queries(1), token(queries(1)).tags(), new TreeMap<>(), 9, null);
        assertThat(token.encode()).isEqualTo(stored);
        assertThat(ResumeToken.decode(stored)).isEqualTo(token);
    }

    @Test
    void it_stays_there_while_the_others_go_on() {
        ResumeToken token = token(queries(2)).restrictedTo(new TreeSet<>(queries(1)), NOW);
        ResumeToken later = token.advanced(200, 8, EvictionPosition.after(60), queries(1), new TreeMap<>(), NOW + 1);
        assertThat(later.commit()).isEqualTo(200);
        assertThat(later.parked()).isEqualTo(token.parked()).containsOnlyKeys(query("c1"));
        assertThat(later.advanced(300, 9, EvictionPosition.after(60), queries(2), new TreeMap<>(), NOW + 2)
                        .parked())
                .isEmpty();
    }

    @Test
    void it_is_forgotten_after_a_day() {
        ResumeToken token = token(queries(1)).restrictedTo(new TreeSet<>(), NOW);
        SortedSet<QueryKey> none = new TreeSet<>();
        assertThat(token.restrictedTo(none, NOW + SyncThreshold.PARKED_QUERY_MS.value() - 1)
                        .parked())
                .hasSize(1);
        assertThat(token.restrictedTo(none, NOW + SyncThreshold.PARKED_QUERY_MS.value())
                        .parked())
                .isEmpty();
        assertThat(token.restrictedTo(none, NOW - 1).parked())
                .as("a clock that was set back")
                .isEmpty();
    }

    @Test
    void those_that_were_parked_first_make_room_for_others() {
        ResumeToken token = token(queries(2)).restrictedTo(new TreeSet<>(), NOW);
        ResumeToken full = token.advanced(200, 8, EvictionPosition.after(60), queries(300), new TreeMap<>(), NOW + 5)
                .restrictedTo(new TreeSet<>(queries(44)), NOW + 6);
        assertThat(full.parked()).hasSize(SyncThreshold.PARKED_QUERIES.intValue());
        ResumeToken more = full.restrictedTo(new TreeSet<>(queries(43)), NOW + 7);
        assertThat(more.parked())
                .hasSize(SyncThreshold.PARKED_QUERIES.intValue())
                .containsKey(query("c43"));
    }
}
