package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Known;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.decision.RedatingDecision;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The start values and the increments of a counter that two tills, a and b, and a server, s, write. */
@Tag("slow")
class CounterStartTest {
    private static final String NOTHING = " ON ID CONFLICT DO NOTHING";
    private static final String RESTARTING = "/*+ {\"#restart_counters\": true} */ ";

    private final UndoneStore hub = new UndoneStore();
    private final List<ListPeer> peers =
            List.of(new ListPeer(2, "COUNTER"), new ListPeer(3, "COUNTER"), new ListPeer(hub.server, "COUNTER"));
    private long mistake;

    /** A capital letter names the same store without the schema. */
    private ListPeer peer(String name) {
        ListPeer peer = peers.get("absABS".indexOf(name) % 3);
        return "abs".contains(name) ? peer : peer.withoutSchema();
    }

    private void play(String steps) {
        for (String step : steps.split(", ")) {
            peers.forEach(peer -> peer.store.advanceClock(1_000));
            String[] words = step.split(" ", 3);
            play(peer(words[0]), words[1], words[words.length - 1]);
        }
    }

    private void play(ListPeer peer, String verb, String operand) {
        String document = " DOCUMENTS ({'_id': 1, 'items': " + operand + "})";
        switch (verb) {
            case "inserts" -> peer.run("INSERT INTO c" + document + " ON ID CONFLICT DO NOTHING");
            case "creates" -> peer.run("INSERT INTO c" + document);
            case "upserts" -> peer.run("INSERT INTO c" + document + " ON ID CONFLICT DO UPDATE");
            case "seeds" -> peer.run("INSERT INTO c INITIAL" + document);
            case "reseeds" -> peer.run("INSERT INTO c INITIAL" + document.replace("{", "{'note': 'new', "));
            case "declares" -> peer.raw("INSERT INTO COLLECTION c (items COUNTER)" + document + NOTHING);
            case "imports" -> peer.raw(RESTARTING + "INSERT INTO COLLECTION c (items COUNTER)" + document);
            case "totals" -> peer.raw(RESTARTING + "INSERT INTO COLLECTION c (items PN_COUNTER)" + document);
            case "renews" -> peer.run("DELETE FROM c", "INSERT INTO c" + document);
            case "adds" -> peer.run("UPDATE c APPLY items INCREMENT BY " + operand);
            case "pays" -> peer.run("UPDATE c APPLY items PN_INCREMENT BY " + operand);
            case "sets" -> peer.run("UPDATE c SET items = " + operand);
            case "notes" -> peer.run("INSERT INTO c DOCUMENTS ({'_id': 1, 'note': 'x'}) ON ID CONFLICT DO UPDATE");
            case "unsets" -> peer.run("UPDATE c UNSET items");
            case "deletes" -> peer.run("DELETE FROM c");
            case "evicts" -> peer.run("EVICT FROM c");
            case "regrets" -> mistake = peer.store.store.head().commitId();
            case "undoes" -> hub.undo(mistake, mistake);
            case "pulls" -> {
                TestUnit unit = TestUnit.since(peer(operand).store, 0);
                unit.reception = UndoneStore.settling(
                        peer.store.equals(hub.server)
                                ? Reception.Settlement.ALL_EDITS
                                : Reception.Settlement.OWN_EDITS);
                TestUnit.pull(peer.store, unit);
            }
            default -> throw new AssertionError(verb);
        }
    }

    private void syncAll() {
        play("s pulls a, s pulls b, a pulls s, b pulls s, s pulls a, s pulls b, a pulls s, b pulls s");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            8 | a inserts 0, a adds 5, b inserts 0, b adds 3
            92 | a inserts 100, a adds -5, b inserts 100, b adds -3
            42 | a inserts 100, a adds -5, b inserts 50, b adds -3
            97 | a inserts 100, b inserts 0, b adds -3
            92 | s inserts 7, s sets 9, s deletes, a pulls s, b pulls s, a inserts 100, a adds -5, b inserts 100, b adds -3
            97 | a inserts 1, b pulls a, a deletes, a inserts 100, a adds -5, b deletes, b inserts 100, b adds -3
            100 | a inserts 1, b pulls a, b adds 40, a deletes, a inserts 100, b adds 1
            100 | a inserts 1, b pulls a, b adds 40, a renews 100
            95 | a imports 100, a adds -5, b inserts 100, b adds -3
            92 | a inserts 100, a adds -8, b upserts 92
            92 | a inserts 100, a adds -5, s pulls a, a evicts, a inserts 100, a adds -3
            # A SET that calculates with the counter is an increment.
            16 | a inserts 10, b pulls a, a adds 5, b sets items + 1
            13 | a inserts 10, b pulls a, a adds 5, b sets coalesce(items,0) - 2.0
            14 | a inserts 10, b pulls a, a adds 5, b sets CASE WHEN items > 0 THEN items - 1 ELSE 0 END
            15 | a inserts 10, b pulls a, a adds 5, b sets coalesce(items,0)
            7 | a inserts 10, b pulls a, a adds 5, b sets coalesce(7,items)
            10 | a inserts 10, b pulls a, a adds 5, b sets 10
            0 | a inserts 99, b pulls a, a adds 5, b sets CASE WHEN items + 1 > 99 THEN 0 ELSE items + 1 END
            5 | a inserts 1, b pulls a, a adds 5, b sets CASE WHEN items > 0 THEN items - 1 ELSE 0 END
            5 | a inserts 0, b pulls a, a adds 5, b sets CASE WHEN items > 0 THEN items - 1 ELSE 0 END
            # A tombstone that the insert has not seen hides nothing.
            95 | s inserts 7, s deletes, a inserts 100, a adds -5
            95 | s imports 7, s deletes, a inserts 100, a adds -5
            8 | s imports 7, s deletes, a inserts 0, a adds 5, b inserts 0, b adds 3
            92 | s imports 7, s deletes, a inserts 100, a adds -5, s pulls a, b inserts 100, b adds -3
            7 | s imports 7, s deletes, b pulls s, a inserts 0, a adds 1, s pulls a, a adds 2, a pulls b, a adds 4
            92 | s imports 7, s deletes, b pulls s, a inserts 100, a adds -5, b pulls a, b adds -3
            95 | s inserts 1, s deletes, s inserts 2, s deletes, a inserts 100, a adds -5
            100 | s imports 7, b pulls s, b adds 1, s sets 9, s deletes, s pulls b, a inserts 100
            95 | s imports 7, s deletes, b imports 8, b deletes, a inserts 100, a adds -5, s pulls a, a pulls b
            5 | a imports 7, a deletes, b inserts 0, b adds 5, s pulls b, s notes, b pulls s
            # Of two inserts, only one has seen the tombstone.
            92 | s inserts 7, s deletes, a pulls s, a inserts 100, a adds -5, b inserts 100, b adds -3
            8 | s inserts 0, s deletes, b pulls s, a inserts 0, a adds 5, b inserts 0, b adds 3
            9 | s imports 7, s deletes, a pulls s, a inserts 0, a adds 5, b inserts 0, b adds 3, a pulls b, b adds 1
            4 | a inserts 0, a adds 40, s pulls a, s deletes, s inserts 0, b inserts 0, b adds 3, s pulls b, a adds 9, b adds 1
            # After a deletion, one insert declares the counter, and the other has a plain number.
            7 | b inserts 1, s pulls b, s deletes, a pulls s, a inserts 0, S inserts 0, b pulls s, B adds 7
            107 | b imports 1, s pulls b, s deletes, a pulls s, a inserts 100, S inserts 100, b pulls s, B adds 7
            # A plain number after a removal discards a late share of the removed counter, as a declared one does.
            100 | b inserts 1, b adds 40, a pulls b, a deletes, A inserts 100, b adds 1
            100 | b inserts 1, b adds 40, a pulls b, a deletes, b adds 1, A inserts 100
            100 | b imports 1, a pulls b, A renews 100, b adds 1
            100 | b inserts 1, a pulls b, a deletes, A inserts 100, b adds 1, s pulls a, s pulls b, b adds 2
            100 | b inserts 1, a pulls b, a deletes, A inserts 100, b adds 1, s pulls a, s pulls b, b deletes
            97 | b inserts 1, b adds 40, a pulls b, a deletes, A inserts 100, b adds 1, b pulls a, b adds -3
            95 | b inserts 1, b adds 40, a pulls b, a deletes, A inserts 100, b adds 1, s pulls a, s pulls b, A adds -5
            50 | b inserts 1, b adds 40, a pulls b, a unsets, A sets 50, b adds 1
            # An insert revives a husk. DO NOTHING keeps its count, and a plain one starts the counter.
            6 | s inserts 0, a pulls s, a adds 5, s deletes, a pulls s, a inserts 0, a adds 1
            92 | s inserts 0, a pulls s, a adds 9, s deletes, a pulls s, b pulls s, a creates 100, a adds -5, b inserts 100, b adds -3
            100 | s inserts 0, a pulls s, s deletes, a sets 9, a pulls s, a creates 100
            # An insert replaces a default.
            42 | s inserts 50, s adds -5, a seeds 100, a adds -3
            0 | s inserts 0, a seeds 100
            5 | s inserts 0, s adds 5, a seeds 100
            5 | b inserts 0, b adds 5, s pulls b, s notes, b pulls s, a seeds 100
            45 | s inserts 50, a seeds 100, s pulls a, s adds -5, b seeds 200
            44 | s inserts 50, a seeds 200, s pulls a, s adds -5, b seeds 100, b adds -1
            45 | s inserts 50, s adds -5, s deletes, s regrets, s undoes, a seeds 100
            45 | s inserts 50, s adds -5, s sets 1, s regrets, s undoes, a seeds 100
            45 | s seeds 100, s deletes, a inserts 50, a adds -5
            97 | s seeds 100, s notes, a seeds 100, a adds -3
            47 | s inserts 50, a seeds 0, a adds -3
            # Different defaults keep each other's increments.
            92 | a seeds 100, a adds -5, b reseeds 100, b adds -3
            92 | a seeds 100, a adds -5, B seeds 100, B adds -3
            92 | a seeds 100, a adds -5, b seeds 0, b adds -3
            89 | a seeds 100, a adds -5, b reseeds 100, b adds -3, s pulls a, s pulls b, a adds -1, b pulls s, b adds -2
            42 | a seeds 100, a adds -5, b reseeds 100, b adds -3, a pulls b, s inserts 50
            92 | a seeds 100, a adds -5, b reseeds 100, b adds -3, b notes
            92 | a seeds 100, a adds -5, B seeds 100, B adds -3, B notes
            # An undo counts a start once.
            92 | a inserts 100, a adds -5, s pulls a, s deletes, s regrets, a adds -3, s undoes
            47 | s inserts 100, s deletes, s regrets, s undoes, b inserts 50, b adds -3
            47 | s inserts 100, s deletes, s regrets, b inserts 50, b adds -3, s pulls b, s undoes
            97 | s inserts 100, s sets 0, s regrets, s undoes, b inserts 100, b adds -3
            100 | s inserts 100, b inserts 50, s pulls b, s regrets, s undoes
            10 | s inserts 7, a pulls s, s renews 100, s regrets, a adds 3, s undoes
            # A statement's own declaration gives a start value too, but an import restarts.
            8 | a declares 0, A adds 5, b declares 0, B adds 3
            92 | a declares 100, A adds -5, b declares 100, B adds -3
            92 | a inserts 100, a adds -8, s imports 92
            # A plain number is a start value.
            99 | A inserts 100, A adds -1
            99 | A inserts 100.0, A adds -1
            7 | S inserts 7
            92 | S inserts 100, a pulls s, b pulls s, a adds -5, B adds -3
            92 | S upserts 100, a pulls s, b pulls s, a sets items - 5, b sets items - 3
            8 | A inserts 0, A adds 5, B inserts 0, B adds 3
            92 | A inserts 100, A adds -5, B inserts 100, B adds -3
            42 | A inserts 100, A adds -5, b inserts 50, b adds -3
            97 | A inserts 100, A adds -3, B inserts 0, B adds 0
            92 | A seeds 100, A adds -5, B seeds 100, B adds -3
            42 | s inserts 50, s adds -5, A seeds 100, A adds -3
            5 | s inserts 0, s adds 5, A seeds 100
            49 | A inserts 100, A adds -1, A unsets, A sets 50, A adds -1
            49 | A inserts 100, A adds -1, A renews 50, A adds -1
            MISSING | S inserts 7, a pulls s, a unsets
            92 | A inserts 100, A adds -5, s pulls a, a evicts, A inserts 100, A adds -3
            95 | A inserts 100, A adds -5, s pulls a, a evicts, A inserts 100
            # It stays one if it meets the counter only in a merge.
            5 | A inserts 0, A adds 5, B inserts 0
            5 | A inserts 0, A adds 5, B inserts 0, B notes
            8 | A inserts 0, A adds 5, B inserts 0, b pulls a, B adds 3
            45 | A inserts 100, A adds -5, B inserts 50
            105 | B inserts 100, a inserts 0, a adds 5
            20 | a inserts 1, a sets 20, B inserts 50
            92 | A inserts 100, A adds -8, B upserts 92
            5 | S inserts 7, a pulls s, a adds -1, S sets items - 1
            99 | S inserts 7, a pulls s, S sets 100, a adds -1
            97 | S inserts 7, a pulls s, S sets 100, b pulls s, a adds -1, s pulls a, B adds -2
            25 | A inserts 0, b pulls a, A adds 5, B sets 20
            # A write without the schema keeps the counter.
            49 | A inserts 100, A adds -1, A sets 50, A adds -1
            100 | a inserts 10, s pulls a, S sets 100
            49 | a inserts 10, s pulls a, S upserts 50, a pulls s, a adds -1
            9 | a inserts 10, s pulls a, a adds -1, S upserts 10
            16 | a inserts 10, s pulls a, a adds 5, S sets items + 1
            16 | a inserts 10, s pulls a, a adds 5, S pays 1.0
            null | a inserts 10, s pulls a, S sets NULL
            # An undo keeps the plain number from which a mistake has counted.
            100 | S inserts 100, S adds -50, s regrets, s undoes
            97 | S inserts 100, a pulls s, S adds -50, s regrets, s undoes, a adds -3
            97 | S inserts 100, a pulls s, a adds -3, S adds -50, s regrets, s pulls a, s undoes
            100 | S inserts 100, s sets 5, s regrets, s undoes
            """)
    void all_peers_end_with_the_same_count(String count, String steps) {
        play(steps);
        syncAll();
        assertThat(peers).extracting(ListPeer::items).containsOnly(count);
        assertThat(peers).extracting(peer -> peer.withoutSchema().items()).containsOnly(count);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            8.5 | S inserts 10, a pulls s, b pulls s, A pays -1, B pays -0.5
            3.5 | A inserts 2.5, A adds 1
            8.5 | A inserts 0, A pays 5.5, B inserts 0, B pays 3
            5.5 | A inserts 0, A pays 5.5, B inserts 0
            4.5 | A inserts 1, A pays 0.5, b pulls a, A adds 1, B sets items + 2
            49.5 | A inserts 1, A pays 0.5, A sets 50, A pays -0.5
            97.0 | S inserts 100.0, a pulls s, S pays -50, s regrets, s undoes, A pays -3
            """)
    void a_plain_number_starts_a_pn_counter(String count, String steps) {
        play(steps);
        syncAll();
        assertThat(peers).extracting(peer -> peer.withoutSchema().items()).containsOnly(count);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            100 | a seeds 100, b reseeds 100
            92 | a seeds 100, a pays -5, b reseeds 100, b pays -3
            92 | a seeds 100, a pays -5, b seeds 0, b pays -3
            92 | a seeds 100, a pays -5, B seeds 100, B pays -3
            42 | s inserts 50, s pays -5, a seeds 100, a pays -3
            44 | s inserts 50, a seeds 200, s pulls a, s pays -5, b seeds 100, b pays -1
            42 | a totals 100, a pays -5, b totals 50, b pays -3
            42 | a upserts 100, a pays -5, b upserts 50, b pays -3
            45 | a seeds 100, a pays -5, s totals 50
            100 | b inserts 1, b pays 40, a pulls b, a deletes, A inserts 100, b pays 1
            """)
    void a_pn_counter_has_one_start_value(String count, String steps) {
        peers.forEach(peer -> peer.options = new ListPeer(peer.store, "PN_COUNTER").options);
        all_peers_end_with_the_same_count(count, steps);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            60 | s inserts 10, a pulls s, b pulls s, A sets 50, B sets 60
            60 | s inserts 10, s pays 1, a pulls s, b pulls s, A upserts 50, B upserts 60
            57 | s inserts 10, a pulls s, b pulls s, A sets 50, B sets 60, a pulls b, a pays -1, b pays -2
            49 | s inserts 10, a pulls s, b pulls s, A sets 50, b pays -1
            60 | s notes, a pulls s, b pulls s, a sets 50, b sets 60
            60 | S inserts 10, a pulls s, b pulls s, a sets 50, b sets 60
            13 | s inserts 10, a pulls s, b pulls s, a sets 10, b upserts 10, a sets items + 1, B sets items + 2
            10 | s inserts 10, a pulls s, A sets 50, s pulls a, s regrets, s undoes
            """)
    void concurrent_assignments_of_a_pn_counter_do_not_add_up(String count, String steps) {
        a_pn_counter_has_one_start_value(count, steps);
    }

    @Test
    void concurrent_first_assignments_in_a_map_of_pn_counters_do_not_add_up() {
        ListPeer one = new ListPeer(1, "MAP OF PN_COUNTER").insert("{}");
        ListPeer two = new ListPeer(2, "MAP OF PN_COUNTER");
        two.syncWith(one);
        for (int key = 0; key < 40; key++) { // more keys than get a start cell
            one.run("UPDATE c SET items.k" + key + " = 5");
            two.run("UPDATE c SET items.k" + key + " = 5");
        }
        one.syncWith(two);
        assertThat(one.run("SELECT [items.k0, items.k39] FROM c")).isEqualTo("[5,5]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a sets 50", "a upserts 50"})
    void a_declared_pn_counter_cannot_be_set_to_another_count(String step) {
        peer("a").options = new ListPeer(peer("a").store, "PN_COUNTER").options;
        play("a inserts 10");
        assertThatThrownBy(() -> play(step)).hasMessageContaining("APPLY items PN_INCREMENT BY");
        assertThat(peer("a").items()).isEqualTo("10");
    }

    @Test
    void copies_that_a_deletion_has_not_seen_leave_no_husk() {
        play("s imports 7, s deletes, a inserts 100, a adds -5, s pulls a, a deletes");
        syncAll();

        assertThat(peers).allSatisfy(peer -> assertThat(peer.store.scan("c")).isEmpty());
    }

    @Test
    void an_upsert_warns_of_its_restart_even_if_it_creates_the_document() {
        play("a inserts 0, b upserts 0");
        assertThat(peer("a").warnings).isEmpty();
        assertThat(peer("b").warnings).singleElement().asString().contains("restarted the COUNTER items", "DO NOTHING");
    }

    @Test
    void a_device_that_only_reads_sees_the_inserted_count_in_place_of_its_default() {
        play("a seeds 100, s inserts 50, a pulls s, s adds -5, a pulls s");
        assertThat(peer("a").items()).isEqualTo("45");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            (n COUNTER) | {'n':10} | items = {'n': items.n + 1} | {'n':12}
            (m COUNTER, n COUNTER) | {'m':0,'n':9} | items = {'m': items.m + items.n, 'n': 0} | {'m':18,'n':0}
            MAP OF COUNTER | {} | items.n = items.n + 1 | {'n':2}
            COUNTER | NULL | items = items + 1 | 2
            MAP OF COUNTER | {'n':0} | items.n = items.n + 1 | {'n':2}
            MAP OF COUNTER | {'m':0,'n':0} | items.n = items.m + 1 | {'m':0,'n':1}
            PN_COUNTER | 10.5 | items = items + 1 | 12.5
            LIST (n COUNTER) | [{'_id':'a','n':0}] | items = array_update(items, 'a', {'n': 1}) | [{'_id':'a','n':2}]
            """)
    void concurrent_counts_add_up_from_any_start(String type, String start, String assignment, String result) {
        ListPeer one = new ListPeer(1, type).insert(start);
        ListPeer two = new ListPeer(2, type).insert(start);
        one.run("UPDATE c SET " + assignment);
        two.run("UPDATE c SET " + assignment);
        one.syncWith(two);
        assertThat(one.items()).isEqualTo(result);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            MAP OF COUNTER | {'m':5,'n':5} | items.n = items.n + 1 | {'m':5,'n':7}
            LIST (n COUNTER) | [{'_id':'a','n':5}] | items = array_update(items, 'a', {'n': 6}) | [{'_id':'a','n':7}]
            """)
    void an_insert_that_expects_others_starts_every_counter(
            String type, String start, String assignment, String result) {
        List<ListPeer> tills = List.of(new ListPeer(1, type), new ListPeer(2, type));
        for (ListPeer till : tills) {
            play(till, "inserts", start);
            till.run("UPDATE c SET " + assignment);
        }
        tills.getFirst().syncWith(tills.getLast());
        assertThat(tills).extracting(ListPeer::items).containsOnly(result);
    }

    @Test
    void an_insert_that_expects_others_fails_if_a_counter_gets_no_start() {
        ListPeer peer = new ListPeer(1, "MAP OF COUNTER");
        String stock = IntStream.rangeClosed(0, StoreThreshold.WARNED_DOCUMENT_ACTORS.intValue() / 2)
                .mapToObj(i -> "'k" + i + "': 1")
                .collect(Collectors.joining(", ", "{", "}"));
        assertThatThrownBy(() -> play(peer, "inserts", stock))
                .hasMessageContaining("Insert 0 there and then increment");
        assertThat(peer.store.scan("c")).isEmpty();
    }

    @Test
    void a_repeatedly_inserted_id_has_a_bounded_vector() {
        for (int day = 1; day <= 40; day++) {
            play("a deletes, a creates " + day);
            assertThat(peer("a").items()).isEqualTo(String.valueOf(day));
            assertThat(peer("a").document().vv().size()).isEqualTo(1 + Math.min(day, 32));
        }
    }

    @Test
    void a_start_is_redated_with_its_insert() {
        TestStore till = peer("a").store;
        long wrongByMs = 800L * 24 * 3_600_000;
        till.advanceClock(wrongByMs);
        play("a inserts 100, a adds -5");
        till.advanceClock(-wrongByMs);
        DocumentKey key = new DocumentKey("c", DocumentId.of(Value.of(1)));
        till.write(RedatingDecision.decide(till.store.head(), new TreeMap<>(Map.of(key, 0L))));
        assertThat(HybridClock.isFarAhead(peer("a").document().vv().maxHlc(), till.clock.nowMs))
                .isFalse();
        play("b inserts 100, b adds -3");
        syncAll();
        assertThat(peers).extracting(ListPeer::items).containsOnly("92");
    }

    @Test
    void every_increment_counts_once_however_its_peer_has_created_the_document() {
        for (int seed = 0; seed < (Boolean.getBoolean("ibid.long") ? 10_000 : 100); seed++) {
            Random random = new Random(seed);
            CounterStartTest history = new CounterStartTest();
            int count = random.nextBoolean() ? 0 : 100;
            String start = " " + count;
            List<String> steps = new ArrayList<>();
            for (int step = 0; step < 10; step++) {
                char name = "absABS".charAt(random.nextInt(6));
                char other = "abs".charAt(random.nextInt(3));
                String creation =
                        List.of("inserts", "declares", "seeds", "reseeds").get(random.nextInt(4));
                steps.add(name + " " + creation + start);
                if (random.nextBoolean()) {
                    steps.add(name + " adds " + (1 << step));
                    count += 1 << step;
                } else if (other != Character.toLowerCase(name)) {
                    steps.add(name + " pulls " + other);
                }
            }
            steps.forEach(history::play);
            history.syncAll();
            assertThat(history.peers)
                    .as("seed %d: %s", seed, steps)
                    .extracting(ListPeer::items)
                    .containsOnly(String.valueOf(count));
        }
    }

    @Test
    void random_histories_converge() {
        List<String> writes = List.of(
                "inserts 0",
                "inserts 50",
                "inserts 100",
                "seeds 30",
                "upserts 7",
                "renews 9",
                "adds 1",
                "adds 2",
                "sets 20",
                "unsets",
                "notes",
                "seeds 40",
                "reseeds 40",
                "deletes",
                "deletes",
                "evicts",
                "pulls a",
                "pulls b",
                "pulls s");
        for (int seed = 0; seed < (Boolean.getBoolean("ibid.long") ? 10_000 : 100); seed++) {
            Random random = new Random(seed);
            CounterStartTest history = new CounterStartTest();
            for (int step = 0; step < 24; step++) {
                String name =
                        List.of("a", "b", "s", "a", "b", "s", "A", "B", "S").get(random.nextInt(9));
                String write = writes.get(random.nextInt(writes.size()));
                history.play(name + " " + (write.equalsIgnoreCase("pulls " + name) ? "inserts 100" : write));
            }
            history.play("a inserts 1");
            history.syncAll();
            assertThat(history.peers)
                    .as("seed %d", seed)
                    .extracting(peer -> peer.document()
                            .extract(Known.NOTHING)
                            .requireValid()
                            .slots()
                            .live()
                            .toString())
                    .containsOnly(history.peer("s").document().slots().live().toString());
        }
    }
}
