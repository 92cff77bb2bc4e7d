package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.MeshOracle;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.Population.Spread;
import io.ibid.simulation.population.Topology;
import io.ibid.simulation.scenario.RunPlan;
import io.ibid.simulation.workload.Traffic;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A causal gap is counted when the missing dependency of a visible change arrives, and in no other case. */
class CausalGapsTest extends SessionFixture {
    private static final String QUESTIONS = "SELECT * FROM `questions`";
    private static final String ANSWERS = "SELECT * FROM `answers`";

    private SimulatedPeer anna;
    private SimulatedPeer relay;
    private SimulatedPeer ben;

    private void meet(String... relayed) {
        anna = lab.peer(false);
        relay = lab.peer(false);
        ben = lab.peer(false);
        lab.start(anna, List.of(), QUESTIONS, ANSWERS);
        lab.start(relay, List.of(anna), relayed);
        lab.start(ben, List.of(relay), QUESTIONS, ANSWERS);
        lab.write(anna, t -> Lab.insert(t, "questions", "first", "x", 1));
        lab.run(2_000);
        lab.write(anna, t -> Lab.insert(t, "questions", "q", "x", 1));
        lab.write(anna, t -> Lab.insert(t, "answers", "a", "x", 1));
        lab.run(2_000);
        assertThat(Lab.knows(ben, "answers", "a")).isTrue();
    }

    @Test
    void a_question_that_a_relay_did_not_pass_on_is_counted_when_it_comes() {
        meet(ANSWERS);
        assertThat(Lab.knows(ben, "questions", "q")).isFalse();
        assertThat(MeshOracle.gaps(Lab.process(ben))).isZero();
        Lab.process(ben).database().sync().connect(anna.address());
        lab.run(5_000);
        assertThat(Lab.knows(ben, "questions", "q")).isTrue();
        assertThat(Lab.row(ben, "sync_peers", anna.peerKey().toString()).get("causal_gaps"))
                .isEqualTo(Value.of(2));
    }

    @Test
    void a_unit_that_is_decided_again_after_a_failed_write_counts_nothing() {
        anna = lab.peer(false);
        ben = lab.peer(false);
        lab.start(anna, List.of(), QUESTIONS, ANSWERS);
        lab.write(anna, t -> Lab.insert(t, "questions", "q", "x", 1));
        lab.write(anna, t -> Lab.insert(t, "answers", "a", "x", 1));
        ben.interceptor = () -> new Interceptor() {
            private boolean hasFailed;

            @Override
            public Message inbound(SessionContext session, Message message) {
                if (message instanceof Message.Cut && !hasFailed) {
                    hasFailed = true;
                    ben.disk().inject(PowerCutStorage.Fault.DISK_FULL);
                }
                return message;
            }
        };
        lab.start(ben, List.of(anna), QUESTIONS, ANSWERS);
        lab.run(500);
        assertThat(Lab.knows(ben, "answers", "a")).isFalse();

        ben.disk().repair();
        lab.run(30_000);

        assertThat(Lab.knows(ben, "answers", "a")).isTrue();
        assertThat(MeshOracle.gaps(Lab.process(ben))).isZero();
    }

    @Test
    void nothing_is_counted_if_every_peer_relays_the_subscriptions_of_the_others() {
        meet(QUESTIONS, ANSWERS);
        Lab.process(ben).database().sync().connect(anna.address());
        lab.run(5_000);
        lab.write(anna, t -> Lab.insert(t, "questions", "q2", "x", 1));
        lab.run(1_000);
        for (SimulatedPeer peer : List.of(anna, relay, ben)) {
            assertThat(MeshOracle.gaps(Lab.process(peer))).isZero();
        }
    }

    /** Runs with every kind of fault except wrong clocks. */
    @Test
    @Tag("long")
    void runs_in_which_order_is_kept_everywhere_count_none() {
        int judged = 0;
        int runs = 300;
        for (long seed = 0; seed < runs; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int peers = random.nextInt(3, 8);
            Topology shape = Topology.values()[random.nextInt(Topology.values().length)];
            Traffic drawn = Traffic.draw(random, peers);
            Traffic traffic = new Traffic(
                    drawn.collections(),
                    drawn.tenants(),
                    drawn.documentsPerTenant(),
                    drawn.busyMs(),
                    drawn.writesPerSecond(),
                    random.nextDouble(0.3, 1.5),
                    Traffic.NEVER,
                    Traffic.NEVER,
                    Traffic.NEVER,
                    drawn.powerCutPercent(),
                    0,
                    drawn.deletePercent(),
                    0,
                    drawn.textCharactersMax());
            Spread spread = shape.isTree() && random.nextBoolean() ? Spread.SHRINKING : Spread.EQUAL;
            Population population =
                    Population.of(random, peers, shape, spread, traffic.collections(), traffic.tenants());
            boolean[] hasJumped = new boolean[1];
            SimulationRun.Report report = SimulationRun.run(
                    new RunPlan(seed, Ablation.NONE, population, Machine.draw(random), traffic),
                    line -> hasJumped[0] |= line.contains(" jump "));
            assertThat(report.violation()).as(report.toString()).isNull();
            judged += hasJumped[0] ? 0 : 1;
        }
        assertThat(judged).isGreaterThan(10);
    }
}
