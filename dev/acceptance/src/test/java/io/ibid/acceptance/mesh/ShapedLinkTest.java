package io.ibid.acceptance.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoAttachmentFetchResult;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.bench.links.Shape;
import io.ibid.bench.links.ShapingRelay;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testkit.Wait;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoLinkProfile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real sockets and real time, through a {@link ShapingRelay}. The simulator's {@code SlowLinkTest} shows the same
 * without a clock.
 */
@Tag("long")
@Tag("alone")
class ShapedLinkTest {
    private static final String KEY = SharedKey.generatePem();
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Shape LINK = new Shape(20_000, 50, 300, 0);
    private static final int UPDATES_PER_SECOND = 200;

    @TempDir
    private Path folder;

    private Ditto open(String name) {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("slow")
                .smallPeersOnlyConnect(KEY)
                .persistenceDirectory(folder.resolve(name))
                .build());
        ditto.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false));
        ditto.sync.registerSubscription("SELECT * FROM notes");
        return ditto;
    }

    @Test
    void over_a_plain_tcp_address() throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, LOOPBACK)) {
            port = free.getLocalPort();
        }
        try (ShapingRelay relay = new ShapingRelay(port, LINK);
                Ditto writer = open("writer");
                Ditto reader = open("reader")) {
            writer.updateTransportConfig(config -> config.listen()
                    .tcp()
                    .isEnabled(true)
                    .interfaceIp("127.0.0.1")
                    .port(port));
            reader.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + relay.port()));
            measure(writer, reader);
            assertThat(relay.connections()).isEqualTo(1);
        }
    }

    @Test
    void over_a_stream_with_the_bluetooth_profile() throws Exception {
        try (ServerSocket radio = new ServerSocket(0, 1, LOOPBACK);
                ShapingRelay relay = new ShapingRelay(radio.getLocalPort(), LINK);
                Ditto writer = open("writer");
                Ditto reader = open("reader")) {
            writer.sync.addTransport("radio", DittoLinkProfile.BLUETOOTH_LE, () -> stream(radio.accept()));
            reader.sync.addTransport(
                    "radio", DittoLinkProfile.BLUETOOTH_LE, () -> stream(new Socket(LOOPBACK, relay.port())));
            measure(writer, reader);
        }
    }

    private static DittoByteStream stream(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        return new DittoByteStream(socket.getInputStream(), socket.getOutputStream());
    }

    private static void measure(Ditto writer, Ditto reader) throws Exception {
        byte[] photo = new byte[300_000];
        new Random(1).nextBytes(photo);
        DittoAttachment attachment = writer.store.newAttachment(new ByteArrayInputStream(photo));
        writer.store.execute(
                "INSERT INTO COLLECTION notes (photo ATTACHMENT) DOCUMENTS (:note)",
                Map.of("note", Map.of("_id", "photo", "photo", attachment)));
        writer.sync.start();
        reader.sync.start();
        msUntilAnEditArrives(writer, reader, 0);

        long startNs = System.nanoTime();
        int updates = 10 * UPDATES_PER_SECOND;
        for (int i = 0; i < updates; i++) {
            LockSupport.parkNanos(startNs + i * 1_000_000_000L / UPDATES_PER_SECOND - System.nanoTime());
            var unused = writer.getStore()
                    .execute(
                            "INSERT INTO notes DOCUMENTS ({'_id': :id, 'x': :x}) ON ID CONFLICT DO UPDATE",
                            Map.of("id", i % UPDATES_PER_SECOND, "x", i));
        }
        awaitValue(reader, UPDATES_PER_SECOND - 1, updates - 1);
        long updatesMs = msSince(startNs);

        startNs = System.nanoTime();
        CompletableFuture<DittoAttachmentFetchResult> fetch =
                reader.getStore().fetchAttachment(attachment.getToken()).toCompletableFuture();
        List<Long> editsMs = new ArrayList<>();
        while (!fetch.isDone()) {
            Thread.sleep(200);
            editsMs.add(msUntilAnEditArrives(writer, reader, editsMs.size() + 1));
        }
        long attachmentMs = msSince(startNs);
        System.out.printf(
                "%d updates in %d ms; attachment in %d ms; edits meanwhile: %s ms%n",
                updates, updatesMs, attachmentMs, editsMs);

        assertThat(updatesMs).as("ten seconds of updates").isLessThan(11_000);
        assertThat(editsMs).hasSizeGreaterThan(10).allMatch(ms -> ms < 1_000);
        assertThat(attachmentMs).as("15 s at the full speed").isLessThan(25_000);
        assertThat(fetch.get().asCompleted().getAttachment().getData()).isEqualTo(photo);
    }

    private static long msUntilAnEditArrives(Ditto writer, Ditto reader, int value) throws InterruptedException {
        long startNs = System.nanoTime();
        writer.store.execute(
                "INSERT INTO notes DOCUMENTS ({'_id': 'edit', 'x': :x}) ON ID CONFLICT DO UPDATE", Map.of("x", value));
        awaitValue(reader, "edit", value);
        return msSince(startNs);
    }

    private static void awaitValue(Ditto reader, Object id, int value) throws InterruptedException {
        Wait.until(() -> !reader.store
                .execute("SELECT * FROM notes WHERE _id = :id AND x = :x", Map.of("id", id, "x", value))
                .getItems()
                .isEmpty());
    }

    private static long msSince(long startNs) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }
}
