package io.ibid.simulation.team;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ibid.core.database.Database;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.ContentHash;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Value;
import io.ibid.simulation.failover.SimulatedServer;
import io.ibid.simulation.machine.DecodedGrants;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Scripts the steps of cases that random runs of {@code --teams} have found. */
class ScriptedTeamTest {
    private static final String ANN = "ann";
    private static final Value JOB = TeamSchema.JOB_IDS.getFirst();
    private static final DocumentKey SHARE = TeamSchema.member(JOB, ANN);
    private static final DocumentKey WORK = TeamSchema.work(JOB, 0);

    private final VirtualTime time = new VirtualTime();
    private final Checks checks = new Checks();
    private final List<Message> received = new ArrayList<>();
    private TeamFleet fleet;

    private void deploy(Class<? extends Deployment> kind) {
        EditOracle edits = new EditOracle(checks);
        fleet = LongStream.range(0, 100)
                .mapToObj(
                        seed -> new TeamFleet(time, new SplittableRandom(seed), (who, what, with) -> {}, checks, edits))
                .filter(drawn -> kind.isInstance(drawn.deployment()))
                .findFirst()
                .orElseThrow();
    }

    private void run(int seconds) {
        time.runUntil(time.nowUs() + seconds * 1_000_000L);
    }

    private Database server() {
        return Objects.requireNonNull(fleet.server().database());
    }

    private void writeAsBackend(Consumer<Transaction> writes) {
        fleet.writeAsBackend(
                server(), writes, isAcknowledged -> assertThat(isAcknowledged).isTrue());
        run(2);
    }

    private TeamApp startApp(int number) {
        TeamApp app = fleet.apps().get(number);
        app.device().capabilities = OptionalCapabilities.ALL;
        fleet.start(app.device());
        run(10);
        return app;
    }

    @Test
    void a_share_that_is_upserted_across_a_failover_stays_in_a_full_credential() {
        deploy(Deployment.Cluster.class);
        List<SimulatedServer> servers = ((Deployment.Cluster) fleet.deployment()).servers();
        fleet.deployment().repair();
        run(10);
        TeamApp app = startApp(0);
        writeAsBackend(t -> TeamEdits.enrol(t, SHARE));
        writeAsBackend(t -> TeamEdits.flood(t, ANN));
        writeAsBackend(t -> TeamEdits.enrol(t, SHARE));

        servers.getFirst().kill(/* isPowerCut= */ true);
        servers.get(1).lead();
        run(10);
        long checkedBefore = checks.counts().getOrDefault("M8 older memberships", 0L);
        app.logIn(ANN);
        run(10);

        assertThat(servers.get(1).leadsWith(server())).isTrue();
        assertThat(checks.counts().get("M8 older memberships")).isGreaterThan(checkedBefore);
        assertThatCode(checks::throwFirst).doesNotThrowAnyException();
    }

    @Test
    void a_staged_change_counts_as_sent_by_the_user_whose_session_reuses_it() {
        deploy(Deployment.Single.class);
        fleet.server().plant(message -> {
            received.add(message);
            return message;
        });
        fleet.start(fleet.peers().getFirst());
        writeAsBackend(t -> TeamEdits.enrol(t, SHARE));
        SimulatedPeer ofAnn = startApp(0).device();
        startApp(1);
        Checks withReuse = checkWithSessions(/* reuses= */ true);
        Checks withoutReuse = checkWithSessions(/* reuses= */ false);

        fleet.write(
                ofAnn.address(),
                Objects.requireNonNull(ofAnn.process()).database(),
                t -> new TeamEdits(new SplittableRandom(1), time).addNote(t, WORK),
                isAcknowledged -> {});
        run(5);

        assertThat(withReuse.counts()).containsKey("M2 changes");
        assertThatCode(withReuse::throwFirst).doesNotThrowAnyException();
        assertThatCode(withoutReuse::throwFirst).hasMessageStartingWith("M2");
    }

    /** Tells another oracle that Bob's session has staged Ann's note, and then shows it the commit of that note. */
    private Checks checkWithSessions(boolean reuses) {
        Checks result = new Checks();
        server().listen(commit -> {
            if (commit.after().record(WORK) == null || commit.before().record(WORK) != null) {
                return;
            }
            Message.Chunk chunk = received(Message.Chunk.class)
                    .filter(each -> each.entries().stream()
                            .anyMatch(entry -> entry.key().equals(WORK)))
                    .findFirst()
                    .orElseThrow();
            AcceptanceOracle oracle = new AcceptanceOracle(result);
            Interceptor sessions = oracle.interceptor(UnaryOperator.identity());
            sessions.inbound(null, helloOf("bob"));
            sessions.inbound(null, chunk);
            sessions.inbound(null, helloOf(ANN));
            sessions.outbound(null, new Message.Staged(List.of(runOf(chunk.entries())), List.of(), 0));
            if (reuses) {
                sessions.inbound(null, new Message.Reuse(0, /* isPiece= */ false, 0, 0));
            }
            oracle.onCommit(commit);
        });
        return result;
    }

    private <M extends Message> Stream<M> received(Class<M> kind) {
        return received.stream().filter(kind::isInstance).map(kind::cast);
    }

    private Message.Hello helloOf(String user) {
        return received(Message.Hello.class)
                .filter(hello -> hello.credential().length > 0
                        && DecodedGrants.of(hello.credential()).userId().equals(user))
                .findFirst()
                .orElseThrow();
    }

    private static Message.Run runOf(List<Message.Entry> entries) {
        ContentHash.OfEntries hash = new ContentHash.OfEntries();
        entries.forEach(entry -> hash.add(entry.key(), entry.delta(), entry.signature() != null));
        Message.Entry first = entries.getFirst();
        return new Message.Run(ContentHash.ofVersion(first.key(), first.delta().vv()), entries.size(), hash.finish());
    }
}
