package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.Schemas;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.ListHistory.Kind;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three devices edit one list through statements. They converge, lose or repeat no element, lose no edit of a remaining
 * one, and reorder no unmoved ones. {@link ListHistory} checks each state that a statement reads.
 */
@Tag("slow")
class MergingListTest {
    private static final StatementOptions SCHEMA = StatementOptions.FLEXIBLE.withSchema(
            Schemas.parse("COLLECTION c (steps MAP, items LIST (w0 INTEGER, w1 INTEGER, w2 INTEGER, n COUNTER))"));
    private static final DocumentKey KEY = new DocumentKey("c", DocumentId.of(Value.of(1)));
    private static final int WRITERS = 3;

    /** With a relay, the devices reach each other only through a fourth peer. */
    enum Setting {
        PARTITIONS,
        FAULTS,
        FAULTS_AND_RELAY
    }

    private final Lab lab = Lab.distant();
    private final ListHistory history = new ListHistory();
    private final Random random = new Random(0);
    private final List<Runnable> finalChecks = new ArrayList<>();
    private Value.Struct converged = Value.Struct.EMPTY;
    private int inserts;

    @BeforeAll
    static void silenceLogs() {
        SessionFixture.silenceLogs();
    }

    static Stream<Arguments> runs() {
        return IntStream.range(0, Boolean.getBoolean("ibid.long") ? 600 : 9)
                .mapToObj(seed -> Arguments.of(seed, Setting.values()[seed % 3]));
    }

    @ParameterizedTest
    @MethodSource("runs")
    void concurrent_edits_keep_the_four_properties(int seed, Setting setting) {
        random.setSeed(seed);
        for (int i = 0; i < WRITERS; i++) {
            lab.peer(false);
        }
        if (setting == Setting.FAULTS_AND_RELAY) {
            lab.peer(false);
        }
        lab.peers.forEach(this::start);
        List<SimulatedPeer> writers = lab.peers.subList(0, WRITERS);
        writers.forEach(peer -> lab.write(
                peer,
                transaction ->
                        run(transaction, "INSERT INTO c INITIAL DOCUMENTS ({'_id': 1, 'steps': {}, 'items': []})")));
        for (int step = 0; step < 80; step++) {
            begin(any(writers));
            lab.run(random.nextInt(3) == 0 ? random.nextInt(2_000) : random.nextInt(2));
            disturb(setting != Setting.PARTITIONS);
        }
        lab.network.healAll();
        lab.run(300_000);

        List<Value.Struct> states = new ArrayList<>();
        lab.peers.forEach(peer -> lab.begin(peer, transaction -> states.add(read(transaction))));
        lab.run(1_000);
        assertThat(states).hasSameSizeAs(lab.peers).containsOnly(states.getFirst());
        converged = steps(states.getFirst());
        finalChecks.forEach(Runnable::run);
        assertThat(converged.size()).isEqualTo(WRITERS);
    }

    private void start(SimulatedPeer peer) {
        int first = lab.peers.size() > WRITERS ? Math.max(WRITERS, peer.number() + 1) : peer.number() + 1;
        lab.start(peer, lab.peers.subList(first, lab.peers.size()), "SELECT * FROM c");
    }

    private void disturb(boolean hasFaults) {
        SimulatedPeer peer = any(lab.peers);
        switch (random.nextInt(hasFaults ? 30 : 20)) {
            case 0, 1 -> lab.network.cut(peer.address(), any(lab.peers).address());
            case 2, 3 -> lab.network.healAll();
            case 20 -> lab.network.resetOne();
            case 21 -> lab.network.leaveOneHalfOpen();
            case 22 -> peer.jumpClock(random.nextInt(20_000) - 10_000);
            case 23, 24 -> {
                peer.die(random.nextBoolean());
                start(peer);
            }
            default -> {}
        }
    }

    /** Starts an edit. It must not fail, and once it is acknowledged it must reach every peer. */
    private void begin(SimulatedPeer peer) {
        String writer = "w" + peer.number();
        List<ListHistory.Step> made = new ArrayList<>();
        List<Decided> outcome = lab.begin(peer, transaction -> made.add(edit(transaction, writer)));
        finalChecks.add(() -> outcome.forEach(decided -> {
            assertThat(decided).isInstanceOf(Decided.Committed.class);
            assertThat(history.included(converged, writer)).containsAll(made);
        }));
    }

    /** Makes a random edit, whose effect here must be that on a plain list, and returns its step. */
    private ListHistory.Step edit(Transaction transaction, String writer) {
        Value.Struct before = read(transaction);
        int number = ListHistory.count(steps(before), writer);
        List<String> ids = new ArrayList<>(ListHistory.ids(items(before)));
        Kind kind = ids.size() < 3
                ? Kind.INSERT
                : any(List.of(Kind.INSERT, Kind.MOVE, Kind.MOVE, Kind.EDIT, Kind.EDIT, Kind.REMOVE));
        String id = kind == Kind.INSERT ? "e" + inserts++ : any(ids);
        int from = ids.indexOf(id);
        ids.remove(id);
        int to = kind == Kind.EDIT ? from : random.nextInt(ids.size() + 1);
        String expression = switch (kind) {
            case INSERT -> "array_insert(items, %d, {'_id': '%s'})".formatted(to, id);
            case MOVE ->
                "array_move(items, '%s', %s)".formatted(id, to == ids.size() ? "NULL" : "'" + ids.get(to) + "'");
            case EDIT ->
                "array_update(items, '%s', {'%s': %d, 'n': coalesce(items[%d].n, 0) + 1})"
                        .formatted(id, writer, number, from);
            default -> "array_delete(items, '%s')".formatted(id);
        };
        if (kind != Kind.REMOVE) {
            ids.add(to, id);
        }
        run(transaction, "UPDATE c SET items = %s, steps.%s = %d".formatted(expression, writer, number + 1));
        ListHistory.Step step =
                new ListHistory.Step(kind == Kind.MOVE && to == from ? Kind.NOTHING : kind, id, transaction.dotOf(KEY));
        history.record(writer, number, step);
        assertThat(ListHistory.ids(items(read(transaction)))).as(expression).isEqualTo(ids);
        return step;
    }

    private Value.Struct read(Transaction transaction) {
        Value.Struct document = run(transaction, "SELECT * FROM c");
        history.check(steps(document), items(document));
        return document;
    }

    @Test
    void an_append_sends_under_100_bytes() {
        SimulatedPeer sender = lab.peer(false);
        lab.peer(false);
        lab.peers.forEach(this::start);
        lab.write(
                sender,
                transaction -> run(
                        transaction,
                        "INSERT INTO COLLECTION c (tasks LIST) DOCUMENTS ({'_id': 1, 'tasks': array_range(0, 1000)})"));
        int bytes = 0;
        for (int i = 0; i < 3; i++) {
            lab.run(2_000);
            lab.sent.clear();
            String append = "UPDATE COLLECTION c (tasks LIST) SET tasks = array_append(tasks, 'valve')";
            lab.write(sender, transaction -> run(transaction, append));
            lab.run(100);
            bytes = lab.sent.stream()
                    .filter(frame -> frame.from().equals(sender.address()))
                    .mapToInt(Lab.Sent::bytes)
                    .sum();
        }
        assertThat(bytes).isBetween(50, 99);
    }

    /** Returns the first row, or an empty one. */
    private static Value.Struct run(Transaction transaction, String text) {
        try (Result result =
                Statement.prepare(text, SCHEMA).execute(transaction, Value.Struct.EMPTY, Limits.of(0, 1 << 24))) {
            ResultRow row = result.next();
            return row == null ? Value.Struct.EMPTY : row.value();
        }
    }

    private static Value.Struct steps(Value.Struct document) {
        return (Value.Struct) document.get("steps");
    }

    private static List<Value> items(Value.Struct document) {
        return ((Value.Array) document.get("items")).elements();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
