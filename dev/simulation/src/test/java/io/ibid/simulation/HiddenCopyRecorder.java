package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.PHOTOS;

import io.ibid.core.auth.Permissions;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes the entries of a till that has every kind of hidden copy, for
 * {@link StoredHiddenCopiesTest}. Run it with a release's classes, and with the file as its argument.
 */
final class HiddenCopyRecorder {
    private final BlobDeliveryTest.Fixture fixture = new BlobDeliveryTest.Fixture();
    private final Lab lab = fixture.lab;
    private final SimulatedPeer server = fixture.server;
    private final SimulatedPeer till = fixture.device(Permissions.ALL);

    private HiddenCopyRecorder() {}

    public static void main(String[] arguments) throws IOException {
        HiddenCopyRecorder recorder = new HiddenCopyRecorder();
        recorder.deliverAndEvict();
        recorder.workOffline();
        write(recorder.till, Path.of(arguments[0]));
    }

    /** Leaves a version without a copy, a copy in doubt, a crowded document's copy, and a copy with a photo. */
    private void deliverAndEvict() {
        fixture.connect(till, server);
        lab.run(3_000);
        PowerCutStorage backup = server.disk().copy(1);
        SessionFixture.set(till, "evict_keep_delivered_hours", Value.of(0));
        writeAndEvict("orders", "expired", "done");
        SessionFixture.set(till, "evict_keep_delivered_hours", Value.of(48));
        writeAndEvict("refunds", "in doubt", "done");

        logIn(
                "a",
                "{\"read\": {\"everything\": true}, \"write\": {\"queriesByCollection\": {\"orders\": [\"true\"], \""
                        + PHOTOS + "\": [\"true\"]}}}");
        server.die(false);
        server.restore(backup, /* isNoticed= */ true);
        fixture.startServer(server, true);
        lab.run(20_000);

        for (int i = 0; i < StoreThreshold.CROWDED_DOCUMENT_ACTORS.intValue() + 2; i++) {
            writeAndEvict("orders", "crowded", "done");
        }
        fixture.awaitDelivery(till, fixture.photos.share(till, "delivered", AttachmentLab.bytes(100)));
        fixture.evict(till, "delivered");
        lab.run(70_000); // peers save their resume tokens once a minute
    }

    /** Leaves the suspended copies of the first user, and the retained copies of the second. */
    private void workOffline() {
        fixture.disconnect(till, server);
        writeAndEvict("orders", "of both", "a");
        lab.write(till, t -> Lab.insert(t, "orders", "hidden by a login", "done", 1));
        logIn("b", "{\"read\": {\"everything\": true}, \"write\": {\"everything\": true}}");
        writeAndEvict("orders", "of both", "b");
        fixture.photos.share(till, "retained", AttachmentLab.bytes(200));
        fixture.evict(till, "retained");
    }

    private void writeAndEvict(String collection, String id, String field) {
        lab.write(till, t -> Lab.insert(t, collection, id, field, 1));
        lab.run(200);
        lab.write(till, t -> Lab.evict(t, collection, id));
    }

    private void logIn(String user, String permissions) {
        fixture.logIn(till, user, Permissions.parse(permissions));
        lab.run(3_000);
    }

    private static void write(SimulatedPeer peer, Path file) throws IOException {
        Batch entries = new Batch();
        try (Snapshot snapshot = peer.disk().snapshot();
                Cursor cursor = snapshot.scan(new byte[0], null, false)) {
            while (cursor.next()) {
                entries.put(cursor.key(), cursor.value());
            }
        }
        Files.write(file, PartCodec.write(entries));
    }
}
