package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.attachments;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.AttachmentLab.read;
import static io.ibid.simulation.BlobDeliveryTest.undelivered;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.attachment.store.Erasure;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.image.Grace;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.simulation.BlobDeliveryTest.Fixture;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server erases the blobs that no document refers to, and no others. */
class BlobErasureTest {
    private static final long MINUTE_MS = 60_000;
    private static final long DAY_MS = 24 * 60 * MINUTE_MS;
    private static final long GRACE_MS = 120 * MINUTE_MS;

    /** A period begins with one search and ends with another. */
    private static final long TWO_SEARCHES_MS = 21 * MINUTE_MS;

    private final Fixture fixture = new Fixture();
    private final SimulatedPeer server = fixture.server;

    private void setGrace() {
        Database database = Lab.process(server).database();
        database.parameters().set("attachment_grace_seconds", Value.of(GRACE_MS / 1000));
        database.parametersChanged();
    }

    private Blob upload(int length) {
        Blob content = fixture.photos.add(server, bytes(length));
        attachments(server).unpin(content.id());
        return content;
    }

    private boolean has(Blob content) {
        return read(server, content.id()) != null;
    }

    private void delete(String id) {
        fixture.lab.write(server, t -> Lab.delete(t, PHOTOS, id));
    }

    private Erasure outcome(Consumer<Consumer<Erasure>> request) {
        List<Erasure> outcomes = new ArrayList<>();
        request.accept(outcomes::add);
        fixture.runUntil(() -> !outcomes.isEmpty(), 5_000);
        return outcomes.getFirst();
    }

    private Erasure erase(Blob content) {
        return outcome(done -> attachments(server).unreferenced().erase(content.id(), done));
    }

    private Erasure eraseAll() {
        return outcome(attachments(server).unreferenced()::eraseAll);
    }

    private SimulatedPeer subscriber() {
        SimulatedPeer device = fixture.lab.peer(false);
        fixture.logIn(device, "a", Permissions.ALL);
        fixture.lab.start(device, List.of(), ALL_PHOTOS);
        Lab.process(device).database().sync().deliveries().expectServer();
        fixture.connect(device, server);
        return device;
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 300_000})
    void the_grace_period_outlasts_restarts(int length) {
        Blob kept = fixture.photos.share(server, "kept", bytes(length + 1));
        Blob photo = fixture.photos.share(server, bytes(length));
        delete("p");
        for (int half = 0; half < 2; half++) {
            server.die(true);
            fixture.startServer(server, true);
            setGrace();
            fixture.lab.run(GRACE_MS / 2);
            assertThat(has(photo)).isTrue();
        }
        fixture.lab.run(TWO_SEARCHES_MS);

        assertThat(has(photo)).isFalse();
        assertThat(server.blobs().names()).doesNotContain(photo.id().toString());
        assertThat(has(kept)).isTrue();
        try (Snapshot snapshot = server.disk().snapshot()) {
            assertThat(Check.run(snapshot)).isEmpty();
        }
    }

    @Test
    void a_blob_outlasts_its_period_until_an_absent_device_has_synced() {
        setGrace();
        SimulatedPeer device = subscriber();
        Blob photo = deleteWhileAbsent(device);
        fixture.lab.run(2 * GRACE_MS);
        assertThat(has(photo)).isTrue();

        fixture.lab.start(device, List.of(), ALL_PHOTOS);
        fixture.connect(device, server);
        fixture.lab.run(2 * TWO_SEARCHES_MS);
        assertThat(has(photo)).isFalse();
    }

    @Test
    void a_blob_waits_two_years_for_a_device_that_has_expired() {
        Blob photo = deleteWhileAbsent(subscriber());
        fixture.lab.run(40 * DAY_MS);
        server.die(true);
        fixture.startServer(server, true);
        fixture.lab.run(40 * DAY_MS);
        assertThat(has(photo)).isTrue();

        fixture.lab.run(660 * DAY_MS);
        assertThat(has(photo)).isFalse();
    }

    private Blob deleteWhileAbsent(SimulatedPeer device) {
        Blob photo = fixture.photos.share(server, bytes(100));
        fixture.lab.run(5_000);
        device.die(true);
        fixture.lab.run(5 * MINUTE_MS);
        delete("p");
        return photo;
    }

    @Test
    void another_upload_or_a_brief_reference_starts_the_period_again() {
        setGrace();
        Blob uploaded = upload(100);
        Blob referred = upload(200);
        fixture.lab.run(GRACE_MS);
        upload(100);
        fixture.photos.refer(server, "p", referred);
        delete("p");

        fixture.lab.run(GRACE_MS);
        assertThat(has(uploaded) && has(referred)).isTrue();
        fixture.lab.run(TWO_SEARCHES_MS);
        assertThat(has(uploaded) || has(referred)).isFalse();
    }

    @Test
    void a_backup_keeps_the_blobs_and_not_their_grace_periods() {
        setGrace();
        Blob photo = upload(300_000);
        attachments(server).pauseCollection(() -> {});
        fixture.lab.run(GRACE_MS + TWO_SEARCHES_MS);
        assertThat(erase(photo)).isEqualTo(new Erasure.Busy("a backup is running"));
        assertThat(has(photo)).isTrue();
        try (Snapshot snapshot = server.disk().snapshot()) {
            assertThat(Grace.of(snapshot, photo.id()).unreferencedSinceMs()).isPositive();
            new StoreCheckpoint(snapshot, snapshot)
                    .forEachEntry((key, value) -> assertThat(Grace.isKey(key)).isFalse());
        }

        attachments(server).resumeCollection();
        fixture.lab.run(TWO_SEARCHES_MS);
        assertThat(has(photo)).isFalse();
    }

    @Test
    void a_hidden_concurrent_token_is_a_reference() {
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob first = fixture.photos.share(till, bytes(100));
        Blob second = fixture.photos.share(server, bytes(200));
        fixture.connect(till, server);
        fixture.awaitDelivery(till, first);

        assertThat(erase(first)).isInstanceOf(Erasure.Referenced.class);
        assertThat(erase(second)).isInstanceOf(Erasure.Referenced.class);
        delete("p");
        assertThat(eraseAll()).isEqualTo(new Erasure.Done(2, 300, 0));
        assertThat(erase(first)).isEqualTo(new Erasure.NotFound());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_token_that_is_stored_as_an_ordinary_object_keeps_its_blob(boolean isInArray) {
        setGrace();
        Blob photo = upload(100);
        Value image = isInArray
                ? new Value.Array(List.of(AttachmentToken.of(photo.id(), photo.length(), Value.Struct.EMPTY)))
                : Value.Struct.builder()
                        .put("id", Value.of(photo.id().toString()))
                        .put("len", Value.of(photo.length()))
                        .build();
        Value.Struct document = Value.Struct.builder()
                .put("_id", Value.of("p"))
                .put("image", image)
                .build();
        fixture.lab.write(server, t -> t.insert(PHOTOS, document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false));
        fixture.lab.run(GRACE_MS + TWO_SEARCHES_MS);

        assertThat(erase(photo)).isInstanceOf(Erasure.Referenced.class);
        assertThat(eraseAll()).isEqualTo(new Erasure.Done(0, 0, 0));
        assertThat(attachments(server).unreferenced().list(null, 10)).isEmpty();
        delete("p");
        fixture.lab.run(GRACE_MS);
        assertThat(has(photo)).isTrue();
        fixture.lab.run(TWO_SEARCHES_MS);
        assertThat(has(photo)).isFalse();
    }

    @Test
    void erasing_all_spares_fresh_uploads_and_blobs_in_use() {
        Blob old = upload(100);
        Blob open = fixture.photos.add(server, bytes(200));
        fixture.lab.run(61 * MINUTE_MS);
        Blob fresh = upload(300);

        assertThat(eraseAll()).isEqualTo(new Erasure.Done(1, 100, 2));
        assertThat(has(old)).isFalse();
        assertThat(erase(open)).isInstanceOf(Erasure.Busy.class);
        assertThat(erase(fresh)).isEqualTo(new Erasure.Done(1, 300, 0));
    }

    /**
     * The server has confirmed the blob to the device. The device writes the token again, and then keeps no unnecessary
     * copy.
     */
    @ParameterizedTest
    @ValueSource(strings = {"p", "another"})
    void an_offline_device_that_refers_to_an_erased_blob_delivers_it_again(String id) {
        SimulatedPeer till = subscriber();
        Blob photo = fixture.photos.share(till, bytes(300_000));
        fixture.awaitDelivery(till, photo);
        fixture.disconnect(till, server);
        delete("p");
        assertThat(erase(photo)).isInstanceOf(Erasure.Done.class);

        Value.Struct renamed = Value.Struct.builder().put("name", Value.of("b")).build();
        fixture.photos.refer(till, PHOTOS, id, AttachmentToken.of(photo.id(), photo.length(), renamed));
        assertThat(undelivered(till)).hasSize(1);
        fixture.evict(till, id);
        fixture.lab.run(25 * MINUTE_MS);
        fixture.connect(till, server);
        fixture.awaitDelivery(till, photo);
        assertThat(erase(photo)).isInstanceOf(Erasure.Referenced.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 300, 1_000, 3_000})
    void an_upload_that_races_with_the_erasure_is_kept(int delayUs) {
        Blob photo = upload(300_000);
        attachments(server).unreferenced().erase(photo.id(), outcome -> {});
        fixture.lab.time.runUntil(fixture.lab.time.nowUs() + delayUs);
        fixture.photos.share(server, bytes(300_000));
        fixture.lab.run(1_000);
        assertThat(read(server, photo.id())).isEqualTo(bytes(300_000));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 5, 8, 13, 21, 34})
    void a_reference_that_races_with_the_erasure_gets_its_blob(int delayMs) {
        Blob photo = upload(300_000);
        SimulatedPeer till = subscriber();
        fixture.lab.run(1_000);
        fixture.photos.share(till, bytes(300_000));
        fixture.lab.run(delayMs);
        erase(photo);
        fixture.awaitDelivery(till, photo);
    }

    @Test
    void only_the_sole_uploader_can_withdraw_a_blob() {
        Blob sole = fixture.photos.add(server, bytes(100));
        Blob shared = fixture.photos.add(server, bytes(200));
        upload(200);
        upload(300);
        Blob earlier = fixture.photos.add(server, bytes(300));
        for (Blob content : List.of(sole, shared, earlier)) {
            attachments(server).withdraw(content.id(), () -> {});
        }
        fixture.lab.run(1_000);
        assertThat(List.of(has(sole), has(shared), has(earlier))).containsExactly(false, true, true);
    }
}
