package io.ibid.simulation;

import static io.ibid.simulation.OracleLab.BOTH;
import static io.ibid.simulation.OracleLab.assertViolates;
import static io.ibid.simulation.OracleLab.local;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.population.Rights;
import io.ibid.simulation.population.SimulatedQuery;
import io.ibid.simulation.population.User;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Correct behaviour that the oracles do not see as it happens, and must not take for a violation. */
class UnpublishedCommitTest {
    private static final String QUESTION = "t0-1";

    private final OracleLab run = new OracleLab(false, List.of(BOTH, BOTH));
    private final Lab lab = run.lab;
    private final SimulatedPeer server = run.add(List.of());
    private final SimulatedPeer device = run.add(BOTH);

    private void unwatch(SimulatedPeer peer, List<SimulatedQuery> queries) {
        peer.die(false);
        run.startUnwatched(peer, queries);
    }

    private void logIn(String user) {
        device.logIn(new Grant(user, Permissions.ALL, Value.Struct.EMPTY, false, 0, Grant.NEVER));
        run.runUntil(() -> Lab.process(device).hasAppliedLogin());
    }

    @Test
    void a_restored_unit_may_lack_what_a_scope_has_withheld() {
        run.restrict(server, local("questions"));
        run.ask(server, QUESTION);
        unwatch(device, BOTH);
        run.answer(server, device);

        run.restore(device, device.disk().copy(1), BOTH);
        run.ask(device, "t0-2");

        assertThat(Lab.knows(device, "questions", QUESTION)).isFalse();
    }

    @Test
    void a_write_has_arrived_although_no_reader_of_the_server_has_seen_it() {
        unwatch(server, List.of());
        run.ask(device, QUESTION);
        run.runUntil(() -> Lab.knows(server, "questions", QUESTION));
        lab.run(2_000);
        run.disconnect(device);
        run.evict(device, QUESTION);
        run.evict(server, QUESTION);
        Runnable check =
                () -> run.inspect(device, state -> run.oracle.evictionsLostNothing(device.number(), state, false));
        assertViolates("I15", check);

        server.die(false);
        run.start(server, List.of());

        check.run();
    }

    @Test
    void a_backup_may_hold_an_unpublished_retained_copy() {
        logIn("ann");
        run.ask(server, QUESTION);
        run.answer(server, device);
        unwatch(device, BOTH);
        run.ask(server, "t0-2");
        run.runUntil(() -> Lab.knows(device, "questions", "t0-2"));
        run.disconnect(device);
        run.ask(device, "t0-2");
        logIn("ben");
        assertThat(Lab.knows(device, "questions", "t0-2")).isFalse();

        run.restore(device, device.disk().copy(1), BOTH);

        run.requireTokensHold(device);
    }

    private void insertForbiddenInitial(SimulatedPeer peer, int kind) {
        Value.Struct document = Value.Struct.builder()
                .put("_id", Value.of(QUESTION))
                .put("kind", Value.of(kind))
                .build();
        run.write(peer, t -> t.seed("questions", document, Typing.FLEXIBLE, id -> false));
    }

    @Test
    void forbidden_initial_documents_of_two_peers_may_differ() {
        insertForbiddenInitial(server, 0);
        insertForbiddenInitial(device, 1);

        assertThat(Lab.field(server, "questions", QUESTION, "kind")).isEqualTo("0");
        assertThat(Lab.field(device, "questions", QUESTION, "kind")).isEqualTo("1");
    }

    @Test
    void an_unpublished_unit_may_replace_a_forbidden_initial_document() {
        insertForbiddenInitial(device, 1);
        unwatch(device, BOTH);
        run.ask(server, QUESTION);
        device.die(false);

        run.start(device, BOTH);

        assertThat(Lab.field(device, "questions", QUESTION, "kind")).isEqualTo("nothing");
    }

    /** The server counts the commit of a device's unit as synced without a message, so it may not know of a new login. */
    @Test
    void a_unit_counts_as_synced_under_the_login_that_its_receiver_knows() {
        User north = new User("ann", Rights.NORTH);
        run.shop.loggedIn(device.number(), north);
        run.deafen(device, OracleLab.QUESTIONS);
        run.ask(server, "t2-1");
        run.shop.loggedIn(device.number(), new User("ben", Rights.BOTH));
        Lab.process(server).database().listen(commit -> run.shop.committed(server.number(), commit, sender -> north));

        run.answer(device, server);
        run.requireTokensHold(device);

        run.ask(server, QUESTION);
        assertViolates("I9", () -> run.requireTokensHold(device));
    }
}
