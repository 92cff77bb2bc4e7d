package io.ibid.simulation.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.replication.Replication;
import io.ibid.core.replication.Term;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Eight writers keep a leader's producer at its quota, which takes eight seconds for one write of each. */
class QuotaTest {
    private static final int WRITERS = 8;
    private static final int WRITE_BYTES = 20_000;
    private static final long SECOND_US = 1_000_000;

    private final VirtualTime time = new VirtualTime();
    private final SimulatedLog log = new SimulatedLog(time, new SplittableRandom(1));
    private final ServerProcess process = new ServerProcess(time, new SplittableRandom(2));
    private final SimulatedProducer producer = new SimulatedProducer(time, log, process, () -> false);
    private final Replication protocol = new Replication("a", producer, process, process);
    private final MemoryStorage store = new MemoryStorage();
    private final ArrayDeque<Long> tickets = new ArrayDeque<>();
    private long offset;
    private int acknowledged;
    private int endedTerms;

    @BeforeEach
    void lead() {
        log.setQuota(WRITE_BYTES);
        protocol.attach(store, 0, 0);
        protocol.lead();
        runFor(10);
    }

    @Test
    void a_pause_of_the_broker_costs_only_its_own_length() {
        producer.stallFor(3 * SECOND_US);
        runFor(90);

        assertThat(endedTerms).isZero();
        assertThat(acknowledged).isBetween(96, 99);
        assertThat(log.end()).as("one CLAIM, and each write once").isEqualTo(1 + acknowledged);
    }

    @Test
    void the_claim_after_a_timeout_does_not_wait_behind_the_records_of_the_ended_term() {
        producer.stallFor(12 * SECOND_US);
        runFor(13);

        assertThat(endedTerms).isOne();
        assertThat(protocol.liveTerm()).isNotNull();
    }

    private void runFor(int seconds) {
        for (int tick = 0; tick < 10 * seconds; tick++) {
            protocol.tick();
            write();
            time.runUntil(time.nowUs() + SECOND_US / 10);
            for (; offset < log.end(); offset++) {
                protocol.read(offset, log.get(offset));
            }
            store.write(protocol.takeWrites());
            protocol.applied();
            acknowledge();
        }
    }

    private void write() {
        Term term = protocol.liveTerm();
        while (term != null && tickets.size() < WRITERS) {
            Batch batch = new Batch();
            batch.put(new byte[] {'x'}, new byte[WRITE_BYTES]);
            term.write(batch);
            tickets.add(term.flush());
        }
    }

    private void acknowledge() {
        Term term = protocol.term();
        if (term != null && term.endReason() != null) {
            endedTerms++;
            tickets.clear();
            protocol.stepDown();
        }
        while (term != null && !tickets.isEmpty() && term.isDurable(tickets.element())) {
            tickets.remove();
            acknowledged++;
        }
    }
}
