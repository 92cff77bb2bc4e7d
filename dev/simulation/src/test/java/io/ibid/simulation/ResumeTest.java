package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every kind of transfer arrives over a link that keeps breaking, at little more than its size. */
class ResumeTest extends SessionFixture {
    private static final int BYTES_PER_SECOND = 50_000;
    private static final long LINK_LIFE_MS = 3_000;
    private static final int DOCUMENTS = 150;
    private static final int DOCUMENT_BYTES = 4_000;
    private static final int BACKLOG_BYTES = DOCUMENTS * DOCUMENT_BYTES;
    private static final String OPEN_CARS = "SELECT * FROM `cars` WHERE `open` = 1";

    private final SplittableRandom random = new SplittableRandom(1);
    private Runnable breakLink = () -> lab.network.resetOne();
    private Runnable betweenSessions = () -> {};

    ResumeTest() {
        lab = Lab.slow(BYTES_PER_SECOND);
    }

    private String text(int bytes) {
        byte[] noise = new byte[bytes / 2];
        random.nextBytes(noise);
        return HexFormat.of().formatHex(noise);
    }

    /** Sets up two peers that have synced, and are now disconnected. */
    private void syncThenDisconnect(String query) {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(server), query);
        lab.write(server, t -> Lab.insert(t, "cars", "theirs", "open", 1));
        lab.write(device, t -> Lab.insert(t, "cars", "own", "open", 1));
        lab.run(2_000);
        Lab.process(device).database().sync().disconnect(server.address());
        lab.run(100);
    }

    private void writeBacklog(SimulatedPeer peer) {
        for (int i = 0; i < DOCUMENTS; i++) {
            String id = "c" + i;
            lab.write(peer, t -> Lab.insert(t, "cars", id, "open", 1, "text", text(DOCUMENT_BYTES)));
        }
    }

    private void evictBacklog(SimulatedPeer peer) {
        lab.write(peer, t -> IntStream.range(0, DOCUMENTS).forEach(i -> Lab.evict(t, "cars", "c" + i)));
    }

    private static long backlogAt(SimulatedPeer peer) {
        return IntStream.range(0, DOCUMENTS)
                .filter(i -> Lab.knows(peer, "cars", "c" + i))
                .count();
    }

    private void transferBacklogTo(SimulatedPeer receiver) {
        transfer(BACKLOG_BYTES, () -> {
            assertThat(backlogAt(receiver)).as("a unit is atomic").isIn(0L, (long) DOCUMENTS);
            return backlogAt(receiver) == DOCUMENTS;
        });
    }

    /** The link carries at most its speed while it lives, so the number of sessions bounds the bytes. */
    private void transfer(int bytes, BooleanSupplier hasArrived) {
        lab.sent.clear();
        Lab.process(device).database().sync().connect(server.address());
        long sessionsMax = (long) Math.ceil(1.3 * bytes / (BYTES_PER_SECOND * LINK_LIFE_MS / 1_000.0));
        for (int session = 1; ; session++) {
            awaitHandshake();
            lab.run(LINK_LIFE_MS);
            if (hasArrived.getAsBoolean()) {
                assertThat(session).as("sessions").isGreaterThan(1);
                break;
            }
            assertThat((long) session).as("sessions").isLessThan(sessionsMax);
            breakLink.run();
            lab.sent.clear();
            betweenSessions.run();
        }
        lab.run(2_000);
        assertThat(lab.sent.stream().flatMap(frame -> frame.messages().stream()))
                .noneMatch(message ->
                        message instanceof Message.Fault fault && fault.code().isViolation());
    }

    private void awaitHandshake() {
        for (int waitedMs = 0; !lab.labels().contains("HELLO"); waitedMs++) {
            assertThat(waitedMs).isLessThan(60_000);
            lab.run(1);
        }
    }

    @Test
    void an_upload_resumes_from_its_checkpoint() {
        syncThenDisconnect(CARS);
        writeBacklog(device);
        transferBacklogTo(server);
        assertThat(lab.labels().stream().filter("REUSE"::equals))
                .as("only half an entry is reused")
                .hasSizeLessThan(20);
    }

    @ParameterizedTest
    @ValueSource(strings = {CARS, OPEN_CARS})
    void catching_up_resumes(String query) {
        syncThenDisconnect(query);
        writeBacklog(server);
        transferBacklogTo(device);
    }

    @Test
    void one_large_transaction_resumes() {
        syncThenDisconnect(CARS);
        lab.write(
                device,
                t -> IntStream.range(0, DOCUMENTS)
                        .forEach(i -> Lab.insert(t, "cars", "c" + i, "text", text(DOCUMENT_BYTES))));
        transferBacklogTo(server);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void one_large_document_resumes(boolean isUpload) {
        syncThenDisconnect(CARS);
        String text = text(BACKLOG_BYTES);
        SimulatedPeer receiver = isUpload ? server : device;
        lab.write(isUpload ? device : server, t -> Lab.insert(t, "cars", "large", "text", text));
        transfer(
                BACKLOG_BYTES,
                () -> Lab.field(receiver, "cars", "large", "text").equals(text));
    }

    @Test
    void a_large_document_resumes_although_one_of_its_fields_keeps_changing() {
        syncThenDisconnect(CARS);
        String text = text(BACKLOG_BYTES);
        lab.write(device, t -> Lab.insert(t, "cars", "large", "count", 0, "text", text));
        betweenSessions = () -> lab.write(device, t -> Lab.set(t, "cars", "large", "count", random.nextInt()));
        transfer(BACKLOG_BYTES, () -> Lab.field(server, "cars", "large", "text").equals(text));
    }

    @Test
    @Tag("slow")
    void a_document_that_changes_faster_than_it_travels_arrives() {
        connect();
        lab.write(device, t -> Lab.insert(t, "cars", "large", "count", 0, "text", text(2_000_000)));
        for (int second = 0; second < 50; second++) {
            lab.run(1_000);
            lab.write(device, t -> Lab.set(t, "cars", "large", "count", random.nextInt()));
        }
        assertThat(Lab.knows(server, "cars", "large")).isTrue();
    }

    @Test
    void an_upload_of_evicted_documents_resumes() {
        syncThenDisconnect(CARS);
        lab.unsubscribe(device, CARS);
        writeBacklog(device);
        evictBacklog(device);
        transferBacklogTo(server);
    }

    @Test
    void a_first_upload_resumes_after_a_reconciliation() {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(), CARS);
        lab.write(server, t -> Lab.insert(t, "cars", "theirs", "open", 1));
        writeBacklog(device);
        transferBacklogTo(server);
    }

    private void writeSmallDocuments(SimulatedPeer peer, String prefix, int count) {
        for (int first = 0; first < count; first += 100) {
            int from = first;
            lab.write(
                    peer,
                    t -> IntStream.range(from, from + 100)
                            .forEach(i -> Lab.insert(t, "cars", prefix + i, "text", text(100))));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void many_small_documents_resume(boolean areEvicted) {
        syncThenDisconnect("SELECT * FROM `boats`");
        writeSmallDocuments(device, "c", 8_000);
        if (areEvicted) {
            lab.write(device, t -> IntStream.range(0, 8_000).forEach(i -> Lab.evict(t, "cars", "c" + i)));
        }
        transfer(8_000 * 120, () -> Lab.knows(server, "cars", "c7999"));
    }

    @Tag("slow")
    @Test
    void a_receiver_that_lacks_nearly_everything_does_not_reconcile() {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of());
        lab.write(server, t -> Lab.insert(t, "cars", "theirs", "open", 1));
        writeSmallDocuments(device, "c", 8_000);
        transfer(8_000 * 120, () -> Lab.knows(server, "cars", "c7999"));
    }

    @Tag("slow")
    @Test
    void a_reconciliation_that_outlasts_every_session_gives_way_to_a_plain_backfill() {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of());
        writeSmallDocuments(server, "s", 8_000);
        writeSmallDocuments(device, "c", 8_000);
        transfer(2 * 8_000 * 120, () -> Lab.knows(server, "cars", "c7999"));
    }

    @Test
    void evicted_documents_that_a_subscription_brings_back_resume() {
        connect();
        writeBacklog(server);
        lab.run(20_000);
        Lab.process(device).database().sync().disconnect(server.address());
        evictBacklog(device);
        transferBacklogTo(device);
    }

    @Test
    void documents_that_a_need_has_requested_resume() {
        syncThenDisconnect(OPEN_CARS);
        lab.write(
                server,
                t -> IntStream.range(0, DOCUMENTS)
                        .forEach(i -> Lab.insert(t, "cars", "c" + i, "open", 0, "text", text(DOCUMENT_BYTES))));
        Lab.process(device).database().sync().connect(server.address());
        lab.run(3_000);
        Lab.process(device).database().sync().disconnect(server.address());
        lab.write(server, t -> IntStream.range(0, DOCUMENTS).forEach(i -> Lab.set(t, "cars", "c" + i, "open", 1)));
        transferBacklogTo(device);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_backfill_resumes_although_the_receiver_keeps_evicting(boolean isBackfill) {
        syncThenDisconnect(isBackfill ? "SELECT * FROM `boats`" : CARS);
        lab.subscribe(device, OPEN_CARS.replace("cars", isBackfill ? "cars" : "bikes"));
        writeBacklog(server);
        betweenSessions = () -> {
            lab.write(device, t -> Lab.insert(t, "notes", "n", "x", 1));
            lab.write(device, t -> Lab.evict(t, "notes", "n"));
        };
        transferBacklogTo(device);
    }

    @Test
    void an_upload_resumes_after_the_sender_was_killed_without_notifying_the_server() {
        syncThenDisconnect(CARS);
        writeBacklog(device);
        breakLink = () -> device.die(true);
        betweenSessions = () -> lab.start(device, List.of(server), CARS);
        transferBacklogTo(server);
    }

    @Test
    @Tag("slow")
    void a_transfer_resumes_from_data_spilled_to_scratch() {
        lab = Lab.slow(BYTES_PER_SECOND, 0);
        syncThenDisconnect(CARS);
        String text = text(BACKLOG_BYTES / 2);
        lab.write(device, t -> Lab.insert(t, "cars", "large", "text", text));
        writeBacklog(device);
        evictBacklog(device);
        transfer(
                BACKLOG_BYTES * 3 / 2,
                () -> Lab.field(server, "cars", "large", "text").equals(text));
        assertThat(backlogAt(server)).isEqualTo(DOCUMENTS);
        assertThat(Lab.process(server).stagedBytes()).isZero();
    }

    @Test
    void a_partial_transfer_of_one_user_is_not_applied_in_the_session_of_the_next() {
        server = lab.peer(true);
        server.logIn(Grant.SERVER);
        SimulatedPeer till = lab.peer(false);
        till.logIn(new Grant("first", Permissions.ALL, Value.Struct.EMPTY, false, 1, Grant.NEVER));
        lab.start(server, List.of());
        lab.start(till, List.of(server));
        lab.write(till, t -> Lab.insert(t, "cars", "synced", "open", 1));
        lab.run(2_000);
        lab.write(
                till,
                t -> IntStream.range(0, DOCUMENTS)
                        .forEach(i -> Lab.insert(t, "cars", "p" + i, "text", text(DOCUMENT_BYTES))));
        lab.run(LINK_LIFE_MS);
        lab.sent.clear();
        lab.network.resetOne();
        till.logIn(new Grant("next", Permissions.ALL, Value.Struct.EMPTY, false, 2, Grant.NEVER));
        awaitHandshake();
        lab.run(500);
        assertThat(lab.sent.stream().flatMap(frame -> frame.messages().stream()))
                .filteredOn(Message.Resume.class::isInstance)
                .hasSize(2)
                .allMatch(resume -> ((Message.Resume) resume).backfills().isEmpty());
    }

    @Test
    void data_that_is_kept_for_reuse_is_dropped_when_the_staging_area_is_full() {
        syncThenDisconnect(CARS);
        server.die(false);
        server.stagingBytesMax = BACKLOG_BYTES * 11 / 10;
        lab.start(server, List.of());
        writeBacklog(device);
        Lab.process(device).database().sync().connect(server.address());
        lab.run(8_000);
        Lab.process(device).database().sync().disconnect(server.address());
        lab.write(device, t -> IntStream.range(0, DOCUMENTS).forEach(i -> Lab.set(t, "cars", "c" + i, "open", 0)));

        Lab.process(device).database().sync().connect(server.address());
        lab.run(120_000);
        assertThat(Lab.field(server, "cars", "c0", "open")).isEqualTo("0");
    }

    @Test
    void a_reuse_of_what_was_never_offered_ends_the_session() {
        server = lab.peer(true);
        device = lab.peer(false);
        device.interceptor = () -> new Interceptor() {
            private boolean hasLied;

            @Override
            public Message outbound(SessionContext session, Message message) {
                if (message instanceof Message.Cut && !hasLied) {
                    hasLied = true;
                    return new Message.Reuse(0, true, 7, 1);
                }
                return message;
            }
        };
        lab.start(server, List.of());
        lab.start(device, List.of(server));
        lab.write(device, t -> Lab.insert(t, "cars", "own", "open", 1));
        lab.run(5_000);
        assertThat(lab.labels()).containsSubsequence("REUSE", "ERROR", "HELLO", "ACK");
        assertThat(Lab.knows(server, "cars", "own")).isTrue();
    }

    @Test
    void a_backfill_that_began_after_an_eviction_resumes_from_its_checkpoint() {
        syncThenDisconnect(CARS);
        lab.unsubscribe(device, CARS);
        lab.write(device, t -> List.of("theirs", "own").forEach(id -> Lab.evict(t, "cars", id)));
        lab.subscribe(device, OPEN_CARS);
        writeBacklog(server);
        transferBacklogTo(device);
        assertThat(lab.labels()).doesNotContain("RECON");
        assertThat(Lab.knows(device, "cars", "theirs")).isTrue();
    }

    /** The session ends before the server has read the FORGET, and the device has no token that names the eviction. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_document_that_is_evicted_while_a_checkpoint_is_offered_comes_back(boolean isOfferAccepted) {
        lab = Lab.showing(BYTES_PER_SECOND);
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        writeBacklog(server);
        lab.start(device, List.of(server), CARS);
        for (int waitedMs = 0; !Lab.knows(device, "cars", "c0"); waitedMs += 100) {
            assertThat(waitedMs).isLessThan(60_000);
            lab.run(100);
        }
        Lab.process(device).database().sync().disconnect(server.address());
        lab.run(2_000);

        evictBeforeResumeOk("c0", isOfferAccepted);
        lab.run(60_000);
        assertThat(backlogAt(device)).isEqualTo(DOCUMENTS);
    }

    @Test
    void a_parked_query_offers_no_checkpoint_after_an_eviction_that_its_backfill_began_without() {
        syncThenDisconnect(CARS);
        lab.unsubscribe(device, CARS);
        Lab.process(device).database().sync().connect(server.address());
        lab.run(2_000);
        Lab.process(device).database().sync().disconnect(server.address());
        writeBacklog(server);
        lab.subscribe(device, CARS);

        evictBeforeResumeOk("theirs", true);
        lab.run(60_000);
        assertThat(lab.sent.stream().flatMap(frame -> frame.messages().stream()))
                .filteredOn(Message.Resume.class::isInstance)
                .hasSize(2)
                .allMatch(resume -> ((Message.Resume) resume).backfills().isEmpty());
        assertThat(Lab.knows(device, "cars", "theirs")).isTrue();
    }

    /** Runs a session in which the device evicts a car while RESUME_OK is in flight, and its FORGET is lost. */
    private void evictBeforeResumeOk(String id, boolean doesResumeOkArrive) {
        Lab.process(server).database().sync().intercept(new Interceptor() {
            @Override
            public @Nullable Message inbound(SessionContext session, Message message) {
                if (message instanceof Message.Resume) {
                    lab.network.cut(server.address(), device.address());
                }
                return message instanceof Message.Forget ? null : message;
            }
        });
        Lab.process(device).database().sync().connect(server.address());
        lab.run(500);
        lab.write(device, t -> Lab.evict(t, "cars", id));
        lab.run(100);
        if (doesResumeOkArrive) {
            lab.network.heal(server.address(), device.address());
            lab.run(2_000);
        }
        Lab.process(device).database().sync().disconnect(server.address());
        lab.network.heal(server.address(), device.address());
        lab.run(2_000);
        Lab.process(server).database().sync().intercept(Interceptor.NONE);
        lab.sent.clear();
        Lab.process(device).database().sync().connect(server.address());
    }

    @Test
    void a_staged_document_that_leaves_the_query_between_two_sessions_is_not_left_behind() {
        syncThenDisconnect(OPEN_CARS);
        writeBacklog(server);
        betweenSessions = () -> {
            lab.write(server, t -> Lab.set(t, "cars", "c0", "open", 0));
            betweenSessions = () -> {};
        };
        transfer(BACKLOG_BYTES, () -> Lab.knows(device, "cars", "c1"));
        assertThat(Lab.field(device, "cars", "c0", "open")).isNotEqualTo("1");
    }

    @Test
    void a_checkpoint_does_not_cover_a_query_that_was_cancelled_while_the_scan_passed() {
        syncThenDisconnect(CARS);
        String boats = "SELECT * FROM `boats`";
        lab.subscribe(device, boats);
        Lab.process(device).database().sync().connect(server.address());
        lab.run(3_000);
        Lab.process(device).database().sync().disconnect(server.address());
        for (int i = 0; i < DOCUMENTS; i++) {
            String id = "c" + i;
            lab.write(server, t -> {
                Lab.insert(t, "cars", id, "text", text(DOCUMENT_BYTES));
                Lab.insert(t, "boats", id, "x", 1);
            });
        }
        Lab.process(device).database().sync().connect(server.address());
        lab.run(1_000);
        lab.unsubscribe(device, boats);
        lab.run(5_000);
        Lab.process(device).database().sync().disconnect(server.address());
        lab.subscribe(device, boats);
        Lab.process(device).database().sync().connect(server.address());
        lab.run(20_000);
        assertThat(IntStream.range(0, DOCUMENTS)).allMatch(i -> Lab.knows(device, "boats", "c" + i));
    }
}
