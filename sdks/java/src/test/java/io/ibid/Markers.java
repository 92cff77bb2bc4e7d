package io.ibid;

import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Marker events, for tests of something that must not happen. Once the marker has arrived, an earlier event would have
 * arrived too.
 */
public final class Markers {
    private Markers() {}

    /**
     * Waits for the first call of a new observer, which is queued behind the calls that earlier commits have caused.
     */
    public static void awaitObserver(Ditto ditto, String query) throws DittoException {
        AtomicBoolean called = new AtomicBoolean();
        try (DittoStoreObserver marker = ditto.getStore().registerObserver(query, result -> called.set(true))) {
            Wait.until(called::get);
        }
    }

    /** Sends a subscription to the sender and a document back, each behind any messages that were already in flight. */
    public static void awaitRoundTrip(Ditto sender, Ditto receiver) throws IOException {
        String id = UUID.randomUUID().toString();
        String query = "SELECT * FROM markers WHERE _id = '" + id + "'";
        try (DittoSyncSubscription marker = receiver.getSync().registerSubscription(query)) {
            sender.store
                    .execute("INSERT INTO markers DOCUMENTS ({'_id': '" + id + "'})")
                    .close();
            Wait.until(() -> !receiver.store.execute(query).getItems().isEmpty());
        }
    }

    /** Lets a new peer dial the TCP port of this one, and waits until the two have synced. */
    public static void awaitNewPeer(Ditto listening, String databaseId, Path folder) throws IOException {
        int port = listening.getTransportConfig().getListen().getTcp().getPort();
        try (Ditto peer = DittoFactory.create(
                new DittoConfig.Builder(databaseId).persistenceDirectory(folder).build())) {
            peer.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + port));
            peer.getSync().start();
            awaitRoundTrip(listening, peer);
        }
    }
}
