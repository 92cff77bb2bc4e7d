package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Disk;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.MeshOracle;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An INITIAL document that the login may not write stays on its device. The till reads all shops, and writes shop a. */
class LocalInitialDocumentTest {
    private static final String ID = "b/menu";
    private static final String TEXT = "the till's default";

    private final Shops shops = new Shops();
    private final Lab lab = shops.lab;
    private final SimulatedPeer server = shops.server;
    private final SimulatedPeer till;
    private final SimulatedPeer neighbour;

    /** The events after which a device offers its documents again. */
    enum Reoffer {
        POWER_CUT,
        OWN_RESTORE,
        RESTORE_OF_THE_SERVER,
        ANTI_ENTROPY
    }

    LocalInitialDocumentTest() {
        SessionFixture.silenceLogs();
        lab.recordFrames();
        till = shops.device(SimulatedAuthority.permit(PHOTOS, "true", Shops.rule("a")), server);
        neighbour = shops.device(Permissions.ALL, server, till);
        shops.put(server, "a/1", "shared");
        lab.run(1_000);
        insertInitial();
    }

    private void insertInitial() {
        Value.Struct document = Value.Struct.builder()
                .put("_id", Value.of(ID))
                .put("text", Value.of(TEXT))
                .build();
        lab.write(
                till,
                t -> t.seed(
                        PHOTOS,
                        document,
                        Typing.FLEXIBLE,
                        id -> Lab.process(till).rights().mayWrite(PHOTOS, id)));
        lab.run(3_000);
    }

    private void gainAllRights() {
        shops.logIn(till, Permissions.ALL);
        lab.run(10_000);
    }

    private void assertLocal() {
        assertThat(Shops.text(till, ID)).isEqualTo(TEXT);
        for (SimulatedPeer other : List.of(server, neighbour)) {
            assertThat(Lab.knows(other, PHOTOS, ID)).isFalse();
            assertThat(shops.wasSent(other, TEXT)).isFalse();
        }
        assertThat(MeshOracle.acknowledged(Lab.process(till), server)).isEqualTo(Lab.head(till));
        assertThat(Shops.notSynced(till)).isEmpty();
        try (Published state = Lab.process(till).database().published()) {
            assertThat(Lab.process(till)
                            .database()
                            .sync()
                            .status()
                            .undelivered()
                            .list(state))
                    .isEmpty();
        }
    }

    @Test
    void an_initial_document_stays_local() {
        assertLocal();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void a_login_that_may_write_it_does_not_send_it(Reoffer event) {
        gainAllRights();
        switch (event) {
            case POWER_CUT -> till.die(true);
            case OWN_RESTORE -> restore(till);
            case RESTORE_OF_THE_SERVER -> {
                restore(server);
                lab.start(server, List.of());
            }
            case ANTI_ENTROPY -> {
                till.jumpClock(TimeUnit.HOURS.toMillis(30));
                List.of(server, neighbour).forEach(peer -> peer.jumpClock(TimeUnit.HOURS.toMillis(30)));
                till.die(false);
            }
        }
        if (till.process() == null) {
            lab.start(till, List.of(server), AttachmentLab.ALL_PHOTOS);
        }
        lab.sent.clear();
        lab.run(120_000);

        assertThat(event == Reoffer.POWER_CUT || lab.labels().stream().anyMatch(label -> label.startsWith("RECON")))
                .isTrue();
        assertLocal();
    }

    private static void restore(SimulatedPeer peer) {
        Disk backup = peer.disk().copy(1);
        peer.die(false);
        peer.restore(backup, true);
    }

    @Test
    void a_version_of_another_peer_replaces_it() {
        lab.write(server, t -> Lab.insert(t, PHOTOS, ID, "price", 3));
        lab.run(3_000);

        assertThat(Lab.field(till, PHOTOS, ID, "price")).isEqualTo("3");
        assertThat(Shops.text(till, ID)).isEqualTo("nothing");
    }

    @Test
    void a_permitted_update_takes_it_along() {
        gainAllRights();
        lab.write(till, t -> Lab.set(t, PHOTOS, ID, "price", 3));
        lab.run(3_000);

        assertThat(Shops.text(server, ID)).isEqualTo(TEXT);
    }

    private void deliverDefault(String id) {
        gainAllRights();
        Value.Struct document = Value.Struct.EMPTY.with("_id", Value.of(id));
        lab.write(till, t -> t.seed(PHOTOS, document, Typing.FLEXIBLE, any -> true));
        lab.run(20);
        assertThat(Lab.knows(server, PHOTOS, id)).isTrue();
    }

    @Test
    void a_power_cut_during_a_change_of_user_does_not_leave_the_former_users_default_visible() {
        deliverDefault("b/anna");

        long before = Lab.head(till);
        till.logIn(new Grant("ben", Shops.of("a"), Value.Struct.EMPTY, false, shops.wallMs(), Grant.NEVER));
        while (Lab.head(till) == before) {
            lab.time.runUntil(lab.time.nowUs() + 1);
        }
        till.die(true); // the acknowledgement is not saved yet, and the sweep has not run
        lab.start(till, List.of(), AttachmentLab.ALL_PHOTOS);
        lab.run(3_000);

        assertThat(Lab.knows(till, PHOTOS, "b/anna")).isFalse();
    }

    @Test
    void a_delivered_default_returns_after_a_login_has_mistaken_it_for_a_local_one() {
        deliverDefault("b/sent");

        till.die(true); // the acknowledgement is not saved yet
        shops.logIn(till, SimulatedAuthority.permit(PHOTOS, "true", Shops.rule("a")));
        lab.start(till, List.of(), AttachmentLab.ALL_PHOTOS);
        lab.run(1_000);
        assertThat(isLocalSeed("b/sent")).isTrue();
        Lab.process(till).database().sync().connect(server.address());
        lab.run(5_000);

        assertThat(isLocalSeed("b/sent")).isFalse();
    }

    @Test
    void a_default_that_becomes_local_spares_the_photo_of_the_evicted_version() {
        gainAllRights();
        Lab.process(till).database().sync().stop();
        Blob photo = shops.attachments.add(till, AttachmentLab.bytes(5_000));
        shops.attachments.refer(till, PHOTOS, "b/sale", photo);
        lab.write(till, t -> Lab.evict(t, PHOTOS, "b/sale"));
        Value.Struct document = Value.Struct.EMPTY.with("_id", Value.of("b/sale"));
        lab.write(till, t -> t.seed(PHOTOS, document, Typing.FLEXIBLE, id -> true));
        shops.logIn(till, SimulatedAuthority.permit(PHOTOS, "true", Shops.rule("a")));
        lab.run(1_000);

        assertThat(isLocalSeed("b/sale")).isTrue();
        try (Published state = Lab.process(till).database().published()) {
            assertThat(Lab.process(till)
                            .database()
                            .sync()
                            .status()
                            .undelivered()
                            .list(state))
                    .anyMatch(work -> photo.id().equals(work.blob()));
        }
    }

    private boolean isLocalSeed(String id) {
        try (Published state = Lab.process(till).database().published()) {
            return state.record(new DocumentKey(PHOTOS, DocumentId.of(Value.of(id))))
                    .isLocalSeed();
        }
    }

    @Test
    void a_permitted_initial_insert_syncs() {
        gainAllRights();
        insertInitial();

        assertThat(Shops.text(neighbour, ID)).isEqualTo(TEXT);
    }
}
