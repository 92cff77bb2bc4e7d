package io.ibid.simulation;

import static io.ibid.core.threshold.SyncThreshold.EVICTION_PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.Message.Reset.Reason;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rights to the jobs change, while the products continue from the resume token. */
@Tag("slow")
class PartialResetTest {
    private static final List<String> PRODUCTS =
            IntStream.range(0, 40).mapToObj(n -> "p" + n).toList();

    private final Lab lab = Lab.slow(20_000);
    private final SimulatedPeer server = lab.peer(true);
    private final SimulatedPeer device = lab.peer(false);

    /** Leaves the device offline with job a, whose forbidden deletion gives the jobs a tag toward the server too. */
    private void syncAndDisconnect() {
        server.logIn(Grant.SERVER);
        lab.start(server, List.of());
        lab.write(server, t -> {
            List.of("a", "b").forEach(id -> Lab.insert(t, "jobs", id, "state", "open"));
            PRODUCTS.forEach(id -> Lab.insert(t, "products", id, "state", "sold"));
        });
        logIn("ann", "b", "true", "a");
        lab.start(device, List.of(server), "SELECT * FROM jobs", "SELECT * FROM products WHERE state = 'sold'");
        lab.run(5_000);
        lab.write(device, t -> Lab.delete(t, "jobs", "a"));
        lab.run(70_000); // both peers store their tokens
        Lab.process(device).database().sync().stop();
        lab.run(1_000);
        lab.sent.clear();
    }

    private void logIn(String user, String readsJobsBelow, String productRule, String writesJobsBelow) {
        Permissions permissions = Permissions.parse("""
                {"read": {"queriesByCollection": {"jobs": ["_id < '%s'"], "products": ["%s"]}},
                 "write": {"queriesByCollection": {"jobs": ["_id < '%s'"], "products": ["true"]}}}""".formatted(readsJobsBelow, productRule, writesJobsBelow));
        device.logIn(new Grant(user, permissions, Value.Struct.EMPTY, false, 0, Grant.NEVER));
        lab.run(1_000);
    }

    private void syncFor(long ms) {
        Lab.process(device).database().sync().start();
        lab.run(ms);
        Lab.process(device).database().sync().stop();
        lab.run(5_000);
    }

    private void assertOneUnit(SimulatedPeer receiver, String... documents) {
        assertThat(lab.commits)
                .filteredOn(line -> line.startsWith(receiver.address() + " unit"))
                .anySatisfy(unit -> assertThat(unit).contains(documents));
    }

    @Test
    void a_transaction_over_both_collections_arrives_in_one_unit() {
        syncAndDisconnect();
        logIn("ann", "z", "true", "z");
        lab.write(server, t -> {
            Lab.insert(t, "jobs", "downJob");
            Lab.insert(t, "products", "downProduct", "state", "sold");
            Lab.set(t, "products", "p1", "state", "withdrawn");
            Lab.delete(t, "products", "p2");
        });
        lab.write(device, t -> {
            Lab.insert(t, "jobs", "upJob");
            Lab.insert(t, "products", "upProduct");
        });
        syncFor(10_000);

        assertThat(lab.resets()).containsExactly(Reason.RIGHTS, Reason.RIGHTS);
        assertOneUnit(device, "downJob", "downProduct", "p1", "p2");
        assertOneUnit(server, "upJob", "upProduct");
        assertThat(Lab.field(device, "jobs", "b", "state")).isEqualTo("open");
        assertThat(Lab.field(server, "jobs", "a", "state")).isEqualTo("nothing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "bob"})
    void products_that_a_login_in_between_has_evicted_return(String nextUser) {
        try (Tuning.Scope scope =
                Tuning.production().with(EVICTION_PAGE_BYTES, 200).install()) {
            syncAndDisconnect();
            logIn("ann", "b", "false", "a");
            assertThat(PRODUCTS).noneMatch(id -> Lab.knows(device, "products", id));
            logIn(nextUser, "z", "true", "z");
            syncFor(60_000);

            assertThat(lab.resets()).contains(Reason.RIGHTS);
            assertThat(PRODUCTS).allMatch(id -> Lab.knows(device, "products", id));
        }
    }

    @Test
    void a_product_that_the_server_has_evicted_returns() {
        syncAndDisconnect();
        lab.write(server, t -> Lab.evict(t, "products", "p1"));
        logIn("ann", "z", "true", "z");
        syncFor(10_000);
        assertThat(Lab.field(server, "products", "p1", "state")).isEqualTo("sold");
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void the_unit_completes_over_a_link_that_keeps_breaking(boolean isUpload, boolean evicts) {
        SimulatedPeer sender = isUpload ? device : server;
        SimulatedPeer receiver = isUpload ? server : device;
        syncAndDisconnect();
        logIn("ann", "z", "true", "z");
        List<String> added = IntStream.range(10, 50).mapToObj(n -> "new" + n).toList();
        for (String id : added) {
            String text = Base64.getEncoder().encodeToString(AttachmentLab.bytes(3_000 + added.indexOf(id)));
            lab.write(sender, t -> Lab.insert(t, "products", id, "state", "sold", "text", text));
        }
        lab.write(sender, t -> Lab.insert(t, "jobs", "lastJob"));
        if (evicts) {
            lab.write(receiver, t -> Lab.evict(t, "products", "p1"));
        }
        syncFor(3_000);
        assertThat(Lab.knows(receiver, "jobs", "lastJob")).isFalse();
        for (int session = 0; session < 8; session++) {
            syncFor(3_000);
        }

        assertOneUnit(receiver, added.toArray(String[]::new));
        assertOneUnit(receiver, added.getFirst(), "lastJob");
        assertThat(Lab.knows(receiver, "products", "p1")).isTrue();
        boolean usedCheckpoint = lab.sent.stream()
                .filter(frame -> frame.from().equals(sender.address()))
                .flatMap(frame -> frame.messages().stream())
                .anyMatch(message -> message instanceof Message.ResumeOk ok && ok.resumedBackfill() > 0);
        assertThat(usedCheckpoint).isEqualTo(!evicts);
    }

    @Test
    void a_change_of_rights_does_not_postpone_anti_entropy() {
        syncAndDisconnect();
        ResumeToken before = storedToken();
        logIn("ann", "z", "true", "z");
        syncFor(10_000);
        assertThat(storedToken().tags()).isNotEqualTo(before.tags());
        assertThat(storedToken().comparedMs()).isEqualTo(before.comparedMs());
    }

    private ResumeToken storedToken() {
        try (Published ofDevice = Lab.process(device).database().published();
                Published ofServer = Lab.process(server).database().published()) {
            return ResumeToken.decode(
                    Objects.requireNonNull(ofDevice.token(ofServer.storeId())).bytes());
        }
    }
}
