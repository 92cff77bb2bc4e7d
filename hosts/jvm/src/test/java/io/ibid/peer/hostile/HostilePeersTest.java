package io.ibid.peer.hostile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.change.Apply;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Whatever a remote peer does, the local peer keeps its data correct, serves other peers, and reports which peer it
 * disconnected and why.
 */
class HostilePeersTest {
    static final String DATABASE = "hostile";
    static final String COLLECTION = "c";

    private static final long STAGING_BYTES_MAX = 1 << 20;

    private final OpenDatabase victim = open(Map.of("DITTO_STAGING_BYTES_MAX", Long.toString(STAGING_BYTES_MAX)));
    private final OpenDatabase honest = open(Map.of());
    private int proofs;

    private static OpenDatabase open(Map<String, String> environment) {
        return OpenDatabase.open(
                new DatabaseOptions(null, DATABASE, Profile.SMALL, false, 2, new TreeMap<>(environment)));
    }

    @BeforeEach
    void connect() {
        for (OpenDatabase database : List.of(victim, honest)) {
            database.subscribe("SELECT * FROM c", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
        }
        victim.sync().start(List.of("127.0.0.1:0"), List.of());
        honest.sync().start(List.of(), victim.sync().listening());
        proveService();
    }

    /** After any attack, the victim and its honest remote peer must still sync in both directions. */
    @AfterEach
    void proveServiceAndClose() {
        try {
            proveService();
        } finally {
            honest.close();
            victim.close();
        }
    }

    private void proveService() {
        String id = "proof-" + ++proofs;
        execute(victim, "INSERT INTO c DOCUMENTS ({'_id': '" + id + "'})");
        Wait.until(
                () -> !rows(honest, "SELECT * FROM c WHERE _id = '" + id + "'").isEmpty());
        execute(honest, "UPDATE c SET seen = true WHERE _id = '" + id + "'");
        Wait.until(() -> !rows(victim, "SELECT * FROM c WHERE _id = '" + id + "' AND seen")
                .isEmpty());
    }

    @Test
    void a_write_with_an_impossible_timestamp_has_no_effect() throws Exception {
        try (HostileRemotePeer remote = hostile(1).open()) {
            long far = HybridClock.at(System.currentTimeMillis() + 3 * HybridClock.HARD_BOUND_MS);
            remote.entry(
                    HostileRemotePeer.document("far"),
                    HostileRemotePeer.insert(far, HostileRemotePeer.actor(1), Value.of(1)));
            remote.entry(
                    HostileRemotePeer.document("now"),
                    HostileRemotePeer.insert(now(), HostileRemotePeer.actor(1), Value.of(1)));
            remote.cut(1);
            assertThat(remote.await(Message.Ack.class).commit()).isEqualTo(1);
        }
        assertThat(ids()).contains("{\"_id\":\"now\"}").doesNotContain("{\"_id\":\"far\"}");
        // A write that followed the future timestamp would win over all other peers' writes for years.
        execute(victim, "UPDATE c SET v = 2 WHERE _id = 'now'");
        execute(honest, "UPDATE c SET v = 3 WHERE _id = 'proof-1'");
        Wait.until(() -> rows(victim, "SELECT v FROM c WHERE _id = 'proof-1'").equals(List.of("{\"v\":3}")));
    }

    @Test
    void a_floor_above_the_version_vector_ends_the_session() throws Exception {
        long before = victim.publishedCommit();
        try (HostileRemotePeer remote = hostile(2).open()) {
            Delta good = HostileRemotePeer.insert(now(), HostileRemotePeer.actor(1), Value.of(1));
            VersionVector above = VersionVector.of(HostileRemotePeer.actor(1), now() + 1_000);
            remote.entry(
                    HostileRemotePeer.document("x"),
                    new Delta(good.vv(), good.reap(), good.epochs(), good.slots(), false, above, null));
            remote.cut(1);
            requireCut(remote, FaultCode.PROTOCOL, "floor");
        }
        assertThat(victim.publishedCommit()).isEqualTo(before);
    }

    @Test
    void documents_that_nobody_asked_for_are_not_taken() throws Exception {
        try (HostileRemotePeer remote = hostile(3).open()) {
            for (String collection : List.of("other", "__collections", "__small_peer_info")) {
                remote.entry(
                        new DocumentKey(collection, DocumentId.of(Value.of("x"))),
                        HostileRemotePeer.insert(now(), HostileRemotePeer.actor(1), Value.of(1)));
            }
            remote.cut(1);
            assertThat(remote.await(Message.Ack.class).commit()).isEqualTo(1);
            Wait.until(() -> rows(
                            victim, "SELECT refused FROM system:sync_peers WHERE _id = '" + remote.peerKey() + "'")
                    .equals(List.of("{\"refused\":{\"bounds\":0,\"clock\":0,\"permission\":1,\"subscription\":2}}")));
        }
        assertThat(rows(victim, "SELECT name FROM system:all_collections WHERE datasource = 'default'"))
                .containsExactly("{\"name\":\"c\"}");
    }

    @Test
    void a_unit_without_an_end_is_cut_at_its_limit() throws Exception {
        try (HostileRemotePeer remote = hostile(4).open()) {
            Value filler = Value.of("x".repeat(8_000));
            long sent = 0;
            for (int i = 0; i <= STAGING_BYTES_MAX / 8_000; i++) {
                remote.awaitCredit(sent + 8_200);
                sent += remote.entry(
                        HostileRemotePeer.document("endless-" + i),
                        HostileRemotePeer.insert(now(), HostileRemotePeer.actor(i % 100), filler));
            }
            requireCut(remote, FaultCode.LIMIT, "staging_bytes_max");
        }
        assertThat(ids()).noneMatch(id -> id.contains("endless"));
    }

    @Test
    void more_than_was_granted_ends_the_session() throws Exception {
        try (HostileRemotePeer remote = hostile(5).open()) {
            Value filler = Value.of("x".repeat(500_000));
            remote.entry(
                    HostileRemotePeer.document("huge"),
                    HostileRemotePeer.insert(now(), HostileRemotePeer.actor(1), filler));
            requireCut(remote, FaultCode.CREDIT, "were granted");
        }
    }

    @Test
    void two_values_under_one_dot_harm_nobody_but_their_document() throws Exception {
        try (HostileRemotePeer remote = hostile(6).open()) {
            long hlc = now();
            remote.entry(
                    HostileRemotePeer.document("twice"),
                    HostileRemotePeer.insert(hlc, HostileRemotePeer.actor(1), Value.of("one")));
            remote.cut(1);
            remote.await(Message.Ack.class);
            remote.entry(
                    HostileRemotePeer.document("twice"),
                    HostileRemotePeer.insert(hlc, HostileRemotePeer.actor(1), Value.of("other")));
            remote.cut(2);
            remote.await(Message.Ack.class);
        }
        assertThat(rows(victim, "SELECT v FROM c WHERE _id = 'twice'")).containsExactly("{\"v\":\"one\"}");
        Wait.until(() -> rows(honest, "SELECT v FROM c WHERE _id = 'twice'").equals(List.of("{\"v\":\"one\"}")));
        execute(honest, "UPDATE c SET v = 'settled' WHERE _id = 'twice'");
        Wait.until(() -> rows(victim, "SELECT v FROM c WHERE _id = 'twice'").equals(List.of("{\"v\":\"settled\"}")));
    }

    @Test
    void another_value_under_a_known_dot_that_comes_with_news_is_named_in_the_log() throws Exception {
        Logger log = (Logger) LoggerFactory.getLogger(Apply.class);
        ListAppender<ILoggingEvent> warnings = new ListAppender<>();
        warnings.start();
        log.addAppender(warnings);
        try (HostileRemotePeer remote = hostile(6).open()) {
            long hlc = now();
            Delta lie = HostileRemotePeer.insert(hlc, HostileRemotePeer.actor(1), Value.of("other"));
            VersionVector newer = lie.vv().join(VersionVector.of(HostileRemotePeer.actor(2), hlc));
            DocumentKey key = HostileRemotePeer.document("twice");
            remote.entry(key, HostileRemotePeer.insert(hlc, HostileRemotePeer.actor(1), Value.of("one")));
            remote.entry(key, new Delta(newer, lie.reap(), lie.epochs(), lie.slots(), false, lie.floor(), null));
            remote.cut(1);
            remote.await(Message.Ack.class);
        } finally {
            log.detachAppender(warnings);
        }
        assertThat(warnings.list.getFirst().getFormattedMessage()).contains("twice", new StoreId(6, 6).toString());
    }

    @Test
    void an_ack_of_another_commit_ends_the_session() throws Exception {
        try (HostileRemotePeer remote = hostile(7).open()) {
            remote.await(Message.Cut.class);
            remote.say(new Message.Ack(1_000_000));
            requireCut(remote, FaultCode.PROTOCOL, "ACK of 1000000");
            assertThat(rows(
                            victim,
                            "SELECT last_commit_acked AS n FROM system:sync_peers WHERE _id = '" + remote.peerKey()
                                    + "'"))
                    .containsExactly("{\"n\":0}");
        }
    }

    @Test
    void a_storm_of_needs_ends_the_session() throws Exception {
        try (HostileRemotePeer remote = hostile(8).open()) {
            List<Message.NeededDocument> wanted =
                    List.of(new Message.NeededDocument(HostileRemotePeer.document("proof-1"), VersionVector.EMPTY));
            for (int i = 0; i < 8; i++) {
                remote.await(Message.Cut.class);
                remote.say(new Message.Need(wanted));
            }
            requireCut(remote, FaultCode.NEED, "was needed 8 times");
        }
    }

    @Test
    void needs_of_ever_other_documents_end_the_session_too() throws Exception {
        try (HostileRemotePeer remote = hostile(9).open()) {
            int number = 0;
            boolean isCut = false;
            while (!isCut) {
                try {
                    remote.await(Message.Cut.class);
                } catch (IOException cut) {
                    assertThat(cut).hasMessageContaining("NEED");
                    isCut = true;
                }
                List<Message.NeededDocument> wanted = new ArrayList<>();
                for (int i = 0; i < 10_000; i++) {
                    wanted.add(new Message.NeededDocument(
                            HostileRemotePeer.document("made-up-" + number++), VersionVector.EMPTY));
                }
                remote.say(new Message.Need(wanted));
                assertThat(number).as("documents needed").isLessThan(400_000);
            }
        }
    }

    @Test
    void lanes_that_are_not_open_and_messages_out_of_turn_end_the_session() throws Exception {
        Message[][] rudeness = {
            {new Message.Chunk(3, 1, 1, Message.NO_TAGS, 0, List.of())},
            {new Message.Cut(1, 7, 5, 0, 0, 1, 0, Message.NO_TAGS)},
            {new Message.Cut(5, 7, 0, 0, 0, 99, 0, Message.NO_TAGS)},
            {new Message.Credit(4, 1 << 20)},
            {new Message.Forget(7, List.of())},
            {new Message.Subs(9, List.of(), List.of())},
            {new Message.ResumeOk(99, 0, List.of(), List.of(), 0, 0, 0)},
            {new Message.Reset(Message.Reset.Reason.CHAIN, List.of())},
            {new Message.Resume(new StoreId(1, 1), 0, 0, List.of(), Message.NO_TAGS, List.of())},
        };
        for (int i = 0; i < rudeness.length; i++) {
            try (HostileRemotePeer remote = hostile(20 + i).open()) {
                remote.say(rudeness[i]);
                Message.Fault fault = remote.await(Message.Fault.class);
                assertThat(fault.code()).as("%s", (Object) rudeness[i][0]).isEqualTo(FaultCode.PROTOCOL);
            }
        }
        try (HostileRemotePeer remote = hostile(40)) {
            remote.say(new Message.Ack(1));
            assertThat(remote.await(Message.Fault.class).code()).isEqualTo(FaultCode.PROTOCOL);
        }
    }

    @Test
    void a_frame_that_cannot_be_expanded_is_told_to_operators_like_any_other_offence() throws Exception {
        try (HostileRemotePeer remote = hostile(41).open()) {
            remote.raw(new byte[] {0, 0x11, 100, 1, 2, 3});
            Wait.until(() -> lastError(remote).contains("malformed"));
        }
    }

    @Test
    void garbage_of_all_kinds_ends_only_its_own_session() throws Exception {
        Random random = new Random(7);
        for (int i = 0; i < 60; i++) {
            try (HostileRemotePeer remote = hostile(50 + i)) {
                if (i % 3 > 0) {
                    remote.greet();
                }
                byte[] garbage = new byte[2 + random.nextInt(300)];
                random.nextBytes(garbage);
                if (i % 2 == 0) {
                    garbage[0] = 0;
                    garbage[1] = 0x10;
                }
                remote.raw(garbage);
                assertThatCode(() -> remote.await(Message.Fault.class))
                        .as("the victim answers with an ERROR or hangs up")
                        .satisfiesAnyOf(
                                outcome -> assertThat(outcome).isNull(),
                                outcome -> assertThat(outcome).isInstanceOf(IOException.class));
            }
        }
    }

    @Test
    @Tag("long") // the peer must be back within its penalty of a second
    void the_backoff_grows_with_each_protocol_violation() throws Exception {
        long last = 0;
        for (int i = 0; i < 3; i++) {
            long keptAwayMs = 0;
            Message.Fault fault = null;
            while (fault == null || fault.code() == FaultCode.BUSY) {
                try (HostileRemotePeer remote = hostile(10)) {
                    remote.greet();
                    remote.say(new Message.Ack(1));
                    fault = remote.await(Message.Fault.class);
                    if (fault.code() == FaultCode.BUSY) {
                        assertThat(fault.text()).contains("after a protocol violation", "ACK");
                        keptAwayMs = Math.max(keptAwayMs, fault.retryAfterMs());
                        Thread.sleep(fault.retryAfterMs());
                    }
                }
            }
            assertThat(fault.code()).isEqualTo(FaultCode.PROTOCOL);
            if (i > 0) {
                assertThat(keptAwayMs).isGreaterThan(last).isLessThanOrEqualTo(1_000L << (i - 1));
                last = keptAwayMs;
            }
        }
    }

    /** Checks that the remote peer is sent the reason, and that operators see the peer and the reason. */
    private void requireCut(HostileRemotePeer remote, FaultCode code, String why) throws IOException {
        Message.Fault fault = remote.await(Message.Fault.class);
        assertThat(fault.code()).isEqualTo(code);
        assertThat(fault.text()).contains(why);
        Wait.until(() -> rows(
                        victim,
                        "SELECT last_error FROM system:sync_peers WHERE _id = '" + remote.peerKey()
                                + "' AND status = 'Not Connected'")
                .stream()
                .anyMatch(row -> row.contains(why)));
    }

    private String lastError(HostileRemotePeer remote) {
        return String.join(
                "", rows(victim, "SELECT last_error FROM system:sync_peers WHERE _id = '" + remote.peerKey() + "'"));
    }

    private HostileRemotePeer hostile(int number) throws IOException {
        return new HostileRemotePeer(victim.sync().listening().getFirst(), number);
    }

    private static long now() {
        return HybridClock.at(System.currentTimeMillis());
    }

    private List<String> ids() {
        return rows(victim, "SELECT _id FROM c");
    }

    private static void execute(OpenDatabase database, String statement) {
        database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE).close();
    }

    private static List<String> rows(OpenDatabase database, String statement) {
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.rest().stream().map(row -> Json.write(row.value())).toList();
        }
    }
}
