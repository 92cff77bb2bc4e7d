package io.ibid.simulation;

import static io.ibid.core.threshold.SyncThreshold.FIRST_HELD_CANDIDATES;
import static io.ibid.core.threshold.SyncThreshold.ID_ORDER_DOCUMENTS;
import static io.ibid.core.threshold.SyncThreshold.INDEXED_BACKFILL_DOCUMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.runtime.link.FrameCodec;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A backfill in id order delivers the same as one in commit order, in about as many bytes, also if interrupted. */
@Tag("slow")
class IdOrderTest extends SessionFixture {
    private static final int BYTES_PER_SECOND = 50_000;
    private static final int DOCUMENTS = 1_000;
    private static final int DOCUMENTS_PER_COMMIT = 10;
    private static final int RECENT_DOCUMENTS = 30;
    private static final long LINK_LIFE_MS = 1_500;

    /** What decides which documents the device gets. */
    enum Selection {
        ALL,
        /** The cars have a higher priority than the bikes, and so a lane of their own. */
        PRIORITY,
        CONDITION,
        INDEX,
        READ_RULE,
        /** The device gets all documents, and may write none. */
        SIGNED
    }

    enum Interruption {
        LINK,
        SENDER_RESTART,
        RECEIVER_RESTART,
        BOTH_RESTART,
        /** The link breaks, and an eviction voids the checkpoint. */
        EVICTION
    }

    private final Tuning.Scope thresholds = Tuning.production()
            .with(ID_ORDER_DOCUMENTS, 100)
            .with(INDEXED_BACKFILL_DOCUMENTS, 100)
            .with(FIRST_HELD_CANDIDATES, 16)
            .install();

    /** In the order of their insertion, which is not that of the ids. */
    private final List<String> ids = new ArrayList<>();

    private SplittableRandom random;
    private Selection selection;
    private long compressedBytes;

    @AfterEach
    void restoreThresholds() {
        thresholds.close();
    }

    private void fillServer(Selection selected, boolean isProgressive) {
        selection = selected;
        random = new SplittableRandom(1);
        ids.clear();
        compressedBytes = 0;
        lab = isProgressive ? Lab.showing(BYTES_PER_SECOND) : Lab.slow(BYTES_PER_SECOND);
        FrameCodec codec = new FrameCodec();
        lab.network.addTap((from, to, frame) -> compressedBytes += codec.compress(frame).length);
        server = lab.peer(true);
        server.logIn(Grant.SERVER);
        lab.start(server, List.of());
        device = lab.peer(false);
        device.logIn(new Grant("ann", permissions(), Value.Struct.EMPTY, false, 1, Grant.NEVER));
        if (selection == Selection.PRIORITY) {
            device.priorities = query -> query.collection().equals("cars") ? Priority.HIGH : Priority.LOW;
        }
        if (selection == Selection.INDEX) {
            IndexShape index =
                    new IndexShape("cars", "open", List.of(new IndexShape.Key(Path.of("open"), false)), true);
            Lab.process(server)
                    .database()
                    .indexing()
                    .create(index, false, failure -> assertThat(failure).isNull());
        }
        while (ids.size() < DOCUMENTS) {
            insertSome();
        }
    }

    private Permissions permissions() {
        return switch (selection) {
            case READ_RULE -> Permissions.parse("""
                    {"read": {"queriesByCollection": {"cars": ["ends_with(_id, 'y')"],
                                                      "bikes": ["ends_with(_id, 'y')"]}},
                     "write": {"everything": true}}""");
            case SIGNED -> Permissions.parse("""
                    {"read": {"everything": true}, "write": {"queriesByCollection": {"notes": ["true"]}}}""");
            default -> Permissions.ALL;
        };
    }

    private String noise(int characters) {
        byte[] bytes = new byte[characters / 2];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** The cars are created first, and sort last. */
    private static String collectionOf(int number) {
        return number % 2 == 0 ? "cars" : "bikes";
    }

    private void insertSome() {
        lab.write(server, t -> {
            for (int i = 0; i < DOCUMENTS_PER_COMMIT; i++) {
                boolean isOpen = random.nextInt(5) > 0;
                String id = noise(12) + (isOpen ? "y" : "n");
                Lab.insert(t, collectionOf(ids.size()), id, "open", isOpen ? 1 : 0, "text", noise(400));
                ids.add(id);
            }
        });
    }

    private void update(int number, String field, Object value) {
        lab.write(server, t -> Lab.set(t, collectionOf(number), ids.get(number), field, value));
    }

    private boolean hasCondition() {
        return selection == Selection.CONDITION || selection == Selection.INDEX;
    }

    private String query(String collection) {
        return "SELECT * FROM `" + collection + "`" + (hasCondition() ? " WHERE `" + collection + "`.`open` = 1" : "");
    }

    private void startDevice() {
        lab.start(device, List.of(server), query("cars"), query("bikes"));
    }

    private <M extends Message> Stream<M> sentBy(SimulatedPeer peer, Class<M> type) {
        return lab.sent.stream()
                .filter(frame -> frame.from().equals(peer.address()))
                .flatMap(frame -> frame.messages().stream())
                .filter(type::isInstance)
                .map(type::cast);
    }

    private List<DocumentKey> sentDocuments() {
        return sentBy(server, Message.Chunk.class)
                .flatMap(chunk -> chunk.entries().stream())
                .map(Message.Entry::key)
                .toList();
    }

    private List<Message.LaneCheckpoint> checkpoints() {
        return sentBy(server, Message.Chunk.class)
                .map(Message.Chunk::checkpoint)
                .filter(Objects::nonNull)
                .toList();
    }

    private boolean isComplete() {
        return Stream.of("cars", "bikes")
                .map(this::query)
                .map(Lab.process(device)::stateOf)
                .allMatch("complete"::equals);
    }

    private void await(int stepMs, BooleanSupplier condition) {
        for (int waitedMs = 0; !condition.getAsBoolean(); waitedMs += stepMs) {
            assertThat(waitedMs).isLessThan(60_000);
            lab.run(stepMs);
        }
    }

    private String shownText(SimulatedPeer peer, int number) {
        boolean isShown = !hasCondition()
                || Lab.field(peer, collectionOf(number), ids.get(number), "open")
                        .equals("1");
        return isShown ? Lab.field(peer, collectionOf(number), ids.get(number), "text") : "nothing";
    }

    private void assertArrives() {
        await(1_000, this::isComplete);
        lab.run(3_000);
        for (int i = 0; i < ids.size(); i++) {
            boolean isReadable = selection != Selection.READ_RULE || ids.get(i).endsWith("y");
            assertThat(shownText(device, i)).as(ids.get(i)).isEqualTo(isReadable ? shownText(server, i) : "nothing");
        }
        assertThat(lab.errors()).isEmpty();
    }

    private void interrupt(Interruption interruption) {
        switch (interruption) {
            case LINK -> lab.network.resetOne();
            case SENDER_RESTART -> restartServer();
            case RECEIVER_RESTART, BOTH_RESTART -> {
                Lab.process(device).database().sync().disconnect(server.address());
                lab.run(200);
                device.die(false);
                if (interruption == Interruption.BOTH_RESTART) {
                    restartServer();
                }
                startDevice();
            }
            case EVICTION -> {
                lab.write(device, t -> Lab.insert(t, "notes", "n", "x", 1));
                lab.write(device, t -> Lab.evict(t, "notes", "n"));
                lab.network.resetOne();
            }
        }
    }

    private void restartServer() {
        server.die(false);
        lab.start(server, List.of());
    }

    @ParameterizedTest
    @EnumSource(names = "PRIORITY", mode = EnumSource.Mode.EXCLUDE)
    void all_but_the_newest_changes_come_in_id_order(Selection selected) {
        fillServer(selected, false);
        startDevice();
        assertArrives();
        List<DocumentKey> sent = sentDocuments();
        assertThat(sent).doesNotHaveDuplicates();
        assertThat(sent.subList(0, sent.size() - RECENT_DOCUMENTS)).isSorted();
        assertThat(((Value.Text) sent.getLast().id().value()).value())
                .isIn(ids.subList(DOCUMENTS - DOCUMENTS_PER_COMMIT, DOCUMENTS));
        if (selected == Selection.READ_RULE) {
            assertThat(checkpoints())
                    .extracting(Message.LaneCheckpoint::document)
                    .isNotEmpty()
                    .isSubsetOf(sent);
        }
    }

    @ParameterizedTest
    @CsvSource({"ALL, false", "CONDITION, false", "CONDITION, true", "INDEX, false", "PRIORITY, false"})
    void documents_may_change_on_both_sides_of_the_scan(Selection selected, boolean isProgressive) {
        fillServer(selected, isProgressive);
        startDevice();
        for (int round = 0; round < 40; round++) {
            lab.run(200);
            if (round % 8 == 7) {
                interrupt(Interruption.values()[round / 8]);
            }
            int deleted = round;
            lab.write(server, t -> Lab.delete(t, collectionOf(deleted), ids.get(deleted)));
            update(100 + round, "text", "changed");
            update(200 + round, "open", 0);
            update(300 + round, "open", 1);
        }
        assertThat(isComplete()).isFalse();
        assertArrives();
        if (selected == Selection.CONDITION) {
            assertThat(sentBy(device, Message.Resume.class).flatMap(resume -> resume.backfills().stream()))
                    .extracting(Message.BackfillOffer::checkpoint)
                    .anyMatch(checkpoint -> checkpoint.baseline() > 0 && checkpoint.checked() != null);
        }
    }

    private static Tuning.Scope commitOrder() {
        return Tuning.inForce().with(ID_ORDER_DOCUMENTS, Integer.MAX_VALUE).install();
    }

    /** The server keeps inserting, and editing its newest documents, through three interruptions. */
    private long bytesOfBackfill(
            boolean isInIdOrder, Selection selected, Interruption interruption, boolean isProgressive) {
        fillServer(selected, isProgressive);

        startDevice();
        for (int round = 1; round <= 3; round++) {
            int sessions = round;
            await(20, () -> sentBy(device, Message.Resume.class).count() >= sessions);
            lab.run(LINK_LIFE_MS);
            for (int i = 0; i < 3; i++) {
                update(DOCUMENTS - 3 * round + i, "text", noise(400));
            }
            insertSome();
            assertThat(isComplete()).isFalse();
            interrupt(interruption);
        }
        assertArrives();
        assertThat(checkpoints().stream().anyMatch(checkpoint -> checkpoint.baseline() > 0))
                .isEqualTo(isInIdOrder);
        return compressedBytes;
    }

    /** The default suite has each selection and each interruption, and the long one every combination. */
    static List<Object[]> interruptedBackfills() {
        List<Object[]> cases = new ArrayList<>();
        for (Selection selected : Selection.values()) {
            for (Interruption interruption : Interruption.values()) {
                if (Boolean.getBoolean("ibid.long")
                        || selected.ordinal() % Interruption.values().length == interruption.ordinal()) {
                    cases.add(new Object[] {selected, interruption, false});
                    cases.add(new Object[] {selected, interruption, true});
                }
            }
        }
        return cases;
    }

    @ParameterizedTest
    @MethodSource("interruptedBackfills")
    void resuming_costs_what_it_costs_in_commit_order(
            Selection selected, Interruption interruption, boolean isProgressive) {
        long inCommitOrder;
        try (Tuning.Scope commitOrder = commitOrder()) {
            inCommitOrder = bytesOfBackfill(/* isInIdOrder= */ false, selected, interruption, isProgressive);
        }
        long inIdOrder = bytesOfBackfill(/* isInIdOrder= */ true, selected, interruption, isProgressive);
        assertThat(inIdOrder).isLessThan(inCommitOrder * 105 / 100);
    }

    @ParameterizedTest
    @EnumSource(names = {"SENDER_RESTART", "BOTH_RESTART"})
    void a_backfill_that_began_in_commit_order_stays_in_it(Interruption interruption) {
        fillServer(Selection.ALL, false);
        try (Tuning.Scope commitOrder = commitOrder()) {
            startDevice();
            lab.run(5_000);
        }
        interrupt(interruption);
        assertArrives();
        assertThat(sentDocuments()).hasSizeLessThan(DOCUMENTS * 11 / 10);
    }

    @Test
    void a_resumed_backfill_estimates_the_documents_that_are_left() {
        fillServer(Selection.ALL, false);
        startDevice();
        lab.run(4_000);
        lab.network.resetOne();
        lab.sent.clear();
        assertArrives();
        assertThat(sentBy(server, Message.ResumeOk.class).filter(ok -> ok.resumedBackfill() > 0))
                .extracting(Message.ResumeOk::documents)
                .containsExactly((long) sentDocuments().size());
    }
}
