package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The memory of what remote peers send. A simulated heap is tiny, so the least limits apply: 32 MiB for a message, 16 MiB for subscriptions. */
@Tag("slow")
class ParsedMessagesTest {
    private final Lab lab = new Lab();
    private final SimulatedPeer server = lab.peer(true);
    private final SimulatedPeer device = lab.peer(false);

    @BeforeEach
    void connect() {
        lab.recordFrames();
        lab.start(server, List.of());
        lab.start(device, List.of(server));
        lab.run(1_000);
    }

    @Test
    void a_document_arrives_if_its_values_fit_and_otherwise_ends_the_session() {
        insert("fits", 400_000);
        assertThat(Lab.knows(server, "cars", "fits")).isTrue();
        assertThat(lab.errors()).isEmpty();

        insert("exceeds", 450_000);
        assertThat(Lab.knows(server, "cars", "exceeds")).isFalse();
        assertThat(lab.errors().getFirst())
                .startsWith(
                        "LIMIT CHUNK was rejected: the values in one message need more memory than the limit of 32 MiB");
        assertThat(account(MemoryUse.SYNC_MESSAGES).usedBytes()).isZero();
    }

    @Test
    void a_document_that_finds_the_memory_taken_arrives_later() {
        account(MemoryUse.SYNC_MESSAGES).reserve(32 << 20);
        insert("waits", 10_000);
        assertThat(lab.errors()).isNotEmpty().allMatch(error -> error.startsWith("BUSY CHUNK was rejected"));

        account(MemoryUse.SYNC_MESSAGES).release(32 << 20);
        lab.run(60_000);
        assertThat(Lab.knows(server, "cars", "waits")).isTrue();
    }

    @Test
    void subscriptions_count_while_their_session_keeps_them() {
        MemoryAccount subscriptions = account(MemoryUse.REMOTE_SUBSCRIPTIONS);
        SubscriptionQuery first = subscribe("cars");
        assertThat(subscriptions.usedBytes()).isGreaterThan(5 << 20);
        Lab.process(device).database().sync().subscriptions().remove(first);
        lab.run(5_000);
        assertThat(subscriptions.usedBytes()).isZero();

        subscribe("bikes");
        subscribe("buses");
        assertThat(lab.errors()).isEmpty();
        subscribe("boats");
        assertThat(lab.errors().getFirst())
                .startsWith("LIMIT SUBS was rejected")
                .contains("the limit of 16 MiB");

        device.die(false);
        lab.run(120_000);
        assertThat(subscriptions.usedBytes()).isZero();
    }

    private void insert(String id, int strings) {
        lab.write(device, transaction -> Lab.insert(transaction, "cars", id, "tags", strings(strings)));
        lab.run(2_000);
    }

    private SubscriptionQuery subscribe(String collection) {
        SubscriptionQuery query = SubscriptionQuery.ofCanonical(
                "SELECT * FROM `" + collection + "` WHERE tag IN :tags",
                Value.Struct.builder().put("tags", strings(100_000)).build());
        Lab.process(device).database().sync().subscriptions().add(query);
        lab.run(2_000);
        return query;
    }

    private static Value strings(int count) {
        return new Value.Array(Collections.nCopies(count, Value.of("a")));
    }

    private MemoryAccount account(MemoryUse use) {
        return Lab.process(server).database().memory().of(use);
    }
}
