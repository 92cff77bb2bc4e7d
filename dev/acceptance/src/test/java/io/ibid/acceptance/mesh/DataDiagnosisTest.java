package io.ibid.acceptance.mesh;

import static io.ibid.acceptance.mesh.Fixture.CARS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peers that are connected, and still do not get each other's documents. */
@Tag("slow")
class DataDiagnosisTest {
    private static final String RED_CARS = CARS + " WHERE colour = 'red'";
    private static final String ORDERS = "SELECT * FROM orders";
    private static final String NEW_CAR = "INSERT INTO cars DOCUMENTS ({'colour': 'blue'})";

    private final Fixture fixture = new Fixture();

    @TempDir
    private Path folder;

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void subscription_refused() {
        Member till = fixture.peer("till").subscribe(ORDERS).start();
        Member kitchen = fixture.peer("kitchen").subscribe(ORDERS).start(till.address());
        for (int limit = 0; limit <= 10; limit++) {
            String query = CARS + " LIMIT " + limit;
            assertThatThrownBy(() -> kitchen.subscribe(query)).hasMessageContaining("dql_restrict_subscriptions");
        }
        assertThat(kitchen.awaitCauses(Cause.SUBSCRIPTION_REFUSED))
                .hasSize(10)
                .first()
                .asString()
                .as("the oldest of eleven has made room")
                .contains(CARS + " LIMIT 1\" was refused", "dql_restrict_subscriptions = false");

        kitchen.subscribe(CARS).awaitHealthy(1);
    }

    @Test
    void many_writers() {
        try (Tuning.Scope scope = Tuning.production()
                .with(StoreThreshold.WARNED_DOCUMENT_ACTORS, 2)
                .install()) {
            Member till = fixture.peer("till").subscribe(CARS);
            Member kitchen = fixture.peer("kitchen").subscribe(CARS);
            till.execute("INSERT INTO cars DOCUMENTS ({'_id': 'total', 'a': 1})");
            kitchen.execute("INSERT INTO cars DOCUMENTS ({'_id': 'total', 'b': 1})");
            kitchen.start(till.start().address());
            assertThat(till.awaitCauses(Cause.MANY_WRITERS))
                    .containsExactly(
                            "Document `_id = \"total\"` of cars has 2 or more writers, and accepts no new one at 65536.");

            till.execute("DELETE FROM cars WHERE _id = 'total'");
            till.awaitHealthy(1);
        }
    }

    @Test
    void no_subscription() {
        Member till = fixture.peer("till").subscribe(CARS).start();
        Member kitchen = fixture.peer("kitchen").start(till.address());
        assertThat(kitchen.awaitCauses(Cause.NO_SUBSCRIPTION))
                .containsExactly("This peer has no subscription, so it receives no documents.");
        till.awaitCauses(Cause.NO_SUBSCRIPTION);
        assertThat(till.findings().getFirst().get("peer")).isEqualTo(Value.of(kitchen.database.peerKey()));

        kitchen.subscribe(CARS).awaitHealthy(1);
        till.awaitHealthy(1);
    }

    @Test
    void a_relay_that_subscribes_to_too_little_is_diagnosed() {
        Member relay = fixture.peer("relay").subscribe(ORDERS).start();
        Member till = fixture.peer("till").subscribe(CARS).start(relay.address());
        Member kitchen = fixture.peer("kitchen").subscribe(CARS).start(relay.address());
        till.execute(NEW_CAR);
        for (Member member : List.of(till, relay, kitchen)) {
            assertThat(member.awaitCauses(Cause.NARROW_RELAY))
                    .singleElement()
                    .asString()
                    .endsWith("passes on no documents of \"cars\".");
        }
        assertThat(kitchen.findings().getFirst().get("peer")).isEqualTo(Value.of(relay.database.peerKey()));

        relay.subscribe(RED_CARS);
        Wait.until(
                () -> kitchen.awaitCauses(Cause.NARROW_RELAY).getFirst(),
                message -> message.contains("only some documents"));
        assertThat(kitchen.execute(CARS)).isEmpty();

        relay.subscribe(CARS).awaitHealthy(2);
        kitchen.awaitCars(1);
        kitchen.awaitHealthy(1);
    }

    @Test
    void a_writer_that_does_not_subscribe_behind_a_narrow_relay() {
        Member relay = fixture.peer("relay").subscribe(ORDERS).start();
        Member sensor = fixture.peer("sensor").subscribe(ORDERS).start(relay.address());
        Member display = fixture.peer("display").subscribe(CARS).start(relay.address());
        sensor.execute(NEW_CAR);
        List.of(sensor, relay, display).forEach(member -> member.awaitCauses(Cause.NARROW_RELAY));
    }

    @Test
    void a_narrow_relay_is_harmless_beside_a_wide_one_or_between_narrow_ends() {
        Member narrow = fixture.peer("narrow").subscribe(RED_CARS).start();
        Member wide = fixture.peer("wide").subscribe(CARS).start();
        Member till = fixture.peer("till").subscribe(CARS).start(narrow.address(), wide.address());
        Member kitchen = fixture.peer("kitchen").subscribe(CARS).start(narrow.address(), wide.address());
        Member leaf = fixture.peer("leaf").subscribe(RED_CARS).start(narrow.address());
        for (Member member : List.of(narrow, wide, till, kitchen, leaf)) {
            Wait.until(
                    () -> member.database.mesh().graph().others(),
                    others -> others.size() == 4 && others.stream().allMatch(other -> other.subscriptions() != null));
            member.awaitCauses();
        }
    }

    @Test
    void a_gateway_that_does_not_carry_a_collection_to_the_server() {
        Member server = fixture.server(folder).start();
        Member gateway = fixture.peer("gateway").subscribe(ORDERS).start(server.address());
        Member till = fixture.peer("till").subscribe(CARS).start(gateway.address());
        assertThat(till.awaitCauses(Cause.NARROW_RELAY).getFirst())
                .contains("\"gateway\"", "between this peer and the server");
        gateway.awaitCauses(Cause.NARROW_RELAY);

        gateway.subscribe(CARS).awaitHealthy(2);
        till.awaitHealthy(1);
        server.awaitHealthy(1);
    }

    @Test
    void an_app_can_observe_the_findings() {
        Member till = fixture.peer("till").start();
        AtomicInteger findings = new AtomicInteger(-1);
        till.database.observe(
                "SELECT * FROM system:sync_diagnosis",
                Value.Struct.EMPTY,
                ExecuteOptions.FLEXIBLE,
                result -> findings.set(result.rest().size()));
        Wait.until(findings::get, count -> count == 1);
        till.subscribe(CARS);
        Wait.until(findings::get, count -> count == 0);
    }

    @Test
    void a_sync_scope() {
        Member till = fixture.peer("till").subscribe(CARS).start();
        till.execute(
                "ALTER SYSTEM SET user_collection_sync_scopes = {'cars': 'LocalPeerOnly', 'drafts': 'LocalPeerOnly'}");
        till.execute(NEW_CAR);
        Member kitchen = fixture.peer("kitchen").subscribe(CARS).start(till.address());
        assertThat(till.awaitCauses(Cause.SYNC_SCOPE))
                .as("nobody wants the drafts")
                .singleElement()
                .asString()
                .contains("\"cars\"", "LocalPeerOnly");
        kitchen.awaitCauses(Cause.SYNC_SCOPE);

        till.execute("ALTER SYSTEM RESET user_collection_sync_scopes");
        kitchen.awaitCars(1);
        kitchen.awaitHealthy(1);
        till.awaitHealthy(1);
    }

    @Test
    void a_scope_that_excludes_the_server_is_quiet_until_a_device_expects_the_collection_from_it() {
        Member server = fixture.server(folder).start();
        Member till = fixture.peer("till").subscribe(CARS);
        till.execute("ALTER SYSTEM SET user_collection_sync_scopes = {'drafts': 'LocalPeerOnly'}");
        till.execute("INSERT INTO drafts DOCUMENTS ({'_id': 1})");
        till.start(server.address()).execute(NEW_CAR);
        server.awaitCars(1);
        till.awaitHealthy(1);
        server.awaitHealthy(1);

        fixture.peer("office").subscribe("SELECT * FROM drafts").start(server.address());
        assertThat(server.awaitCauses(Cause.SYNC_SCOPE))
                .singleElement()
                .asString()
                .contains("does not send \"drafts\"");
    }

    @Test
    void a_document_that_is_set_aside() {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.ENTRY_BYTES, 1_000).install()) {
            Member till = fixture.peer("till").subscribe(CARS).start();
            Member kitchen = fixture.peer("kitchen").subscribe(CARS).start(till.address());
            till.execute("INSERT INTO cars DOCUMENTS ({'_id': 1, 'notes': '" + "x".repeat(2_000) + "'})");
            assertThat(till.awaitCauses(Cause.DOCUMENTS_SET_ASIDE).getFirst())
                    .contains("A document of \"cars\"", "documentTooBig");
            kitchen.awaitCauses(Cause.DOCUMENTS_SET_ASIDE);

            till.execute("UPDATE cars SET notes = 'short'");
            till.awaitHealthy(1);
            kitchen.awaitHealthy(1);
        }
    }
}
