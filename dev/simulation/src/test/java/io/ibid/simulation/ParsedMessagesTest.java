package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.storage.SnapshotExpiredException;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The memory that the messages of remote peers use. A simulated heap is tiny, so the lowest limits apply: 32 MiB for a
 * message, 16 MiB for subscriptions.
 */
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

    /** The sender needs no knowledge of the limit, so this also holds for a sender of an earlier release. */
    @Test
    void a_document_whose_values_do_not_fit_is_set_aside() {
        insert("fits", 400_000);
        assertThat(Lab.knows(server, "cars", "fits")).isTrue();

        insert("exceeds", 450_000);
        assertThat(Lab.knows(server, "cars", "exceeds")).isFalse();
        assertThat(account(MemoryUse.SYNC_MESSAGES).usedBytes()).isZero();

        insert("later", 300_000);
        assertThat(Lab.knows(server, "cars", "later")).isTrue();
        assertThat(lab.errors()).isEmpty();
        assertBothSetOneAside();

        int bytesOfNextSession = lab.bytesWhile(() -> {
            Lab.process(device).database().sync().stop();
            Lab.process(device).database().sync().start();
            lab.run(10_000);
        });
        assertThat(bytesOfNextSession).isLessThan(5_000);
        assertBothSetOneAside();

        server.die(false);
        lab.start(server, List.of());
        lab.run(20_000);
        assertBothSetOneAside();

        lab.write(device, transaction -> Lab.set(transaction, "cars", "exceeds", "tags", "few"));
        lab.run(5_000);
        assertThat(Lab.field(server, "cars", "exceeds", "tags")).isEqualTo("few");
        assertThat(setAside(device)).isEmpty();
    }

    @Test
    void the_entries_around_a_skipped_one_use_the_names_that_it_has_defined() {
        lab.write(device, transaction -> {
            Lab.insert(transaction, "cars", "a", "before", 1);
            Lab.insert(transaction, "cars", "b", "color", "red", "tags", strings(450_000), "wheels", 4);
            Lab.insert(transaction, "cars", "c", "before", 2, "color", "blue", "wheels", 3);
        });
        lab.run(2_000);

        assertThat(lab.errors()).isEmpty();
        assertBothSetOneAside();
        assertThat(Lab.field(server, "cars", "a", "before")).isEqualTo("1");
        assertThat(List.of("before", "color", "wheels"))
                .map(field -> Lab.field(server, "cars", "c", field))
                .containsExactly("2", "blue", "3");
    }

    private void assertBothSetOneAside() {
        assertThat(List.of(device, server))
                .allSatisfy(peer -> assertThat(setAside(peer)).containsExactly(Value.of("documentNeedsTooMuchMemory")));
    }

    private static List<Value> setAside(SimulatedPeer peer) {
        return Lab.process(peer).database().sync().systemCollections().stream()
                .filter(collection -> collection.name().equals("sync_degradations"))
                .flatMap(collection -> collection.rows().stream())
                .map(row -> row.get("reason"))
                .toList();
    }

    @Test
    void the_ids_in_a_list_of_documents_count_too() {
        Value.Array id = new Value.Array(Collections.nCopies(4_000, Value.of("")));
        List<DocumentKey> documents = Collections.nCopies(120, new DocumentKey("cars", DocumentId.of(id)));
        Lab.process(device).database().sync().intercept(new Interceptor() {
            @Override
            public Message outbound(SessionContext session, Message message) {
                return message instanceof Message.Cut ? new Message.SetAside(null, documents) : message;
            }
        });
        insert("any", 1);

        assertThat(lab.errors().getFirst()).startsWith("LIMIT SET_ASIDE was rejected");
    }

    @Test
    void a_session_whose_snapshot_has_expired_continues_on_a_new_one() {
        Lab.process(device).database().sync().intercept(new Interceptor() {
            private boolean hasExpired;

            @Override
            public Message outbound(SessionContext session, Message message) {
                if (message instanceof Message.Cut && !hasExpired) {
                    hasExpired = true;
                    throw new SnapshotExpiredException("memory");
                }
                return message;
            }
        });
        insert("sent", 1);
        lab.run(5_000); // an unreadable store would make both peers wait for 10 s

        assertThat(lab.errors()).containsOnly("BUSY the snapshot that this session was sending has expired");
        assertThat(Lab.knows(server, "cars", "sent")).isTrue();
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
