package io.ibid.cli.selftest;

import static io.ibid.cli.selftest.Check.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoStoreObserver;
import io.ibid.core.error.ErrorCode;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** The checks of one store, through the SDK. Each has databases of its own, and returns what it has seen, or throws. */
record StoreChecks(Path scratch, StoreKind store) {
    private static final int KILLS = 2;
    private static final int WRITES = 20;
    private static final int ATTACHMENT_BYTES = 300_000;
    private static final int KEY_BYTES = 32;
    private static final String LOOPBACK = "127.0.0.1";
    private static final SecureRandom RANDOM = new SecureRandom();

    String open() {
        Path folder = createFilled("opened");
        verify(Ledger.config(folder), WRITES);
        DittoFactory.deleteStore(Ledger.config(folder));
        require(Files.notExists(folder), "the deleted database has left files in " + folder);
        return "created, wrote, reopened and deleted a database";
    }

    String locks() throws IOException, InterruptedException {
        Path folder = create("locked");
        DittoConfig config = Ledger.config(folder);
        try (WriterProcess owner = new WriterProcess(folder)) {
            owner.awaitWrites(1);
            requireRejection(config, ErrorCode.STORE_DIRECTORY_LOCKED, "two processes have opened one database");
            verify(config, owner.kill());
        }
        return "a second process was rejected until the first was killed";
    }

    String kills() throws IOException, InterruptedException {
        Path folder = create("killed");
        long acknowledged = 0;
        for (int i = 0; i < KILLS; i++) {
            try (WriterProcess writer = new WriterProcess(folder)) {
                writer.awaitWrites(WRITES + RANDOM.nextInt(WRITES));
                acknowledged = writer.kill();
            }
            verify(Ledger.config(folder), acknowledged);
        }
        return "all " + Count.of(acknowledged, "acknowledged write") + " survived " + Count.of(KILLS, "kill");
    }

    String sync() throws IOException, InterruptedException, ExecutionException {
        DittoConfig.Connect tls = new DittoConfig.Connect.SmallPeersOnly(SharedKey.generatePem());
        try (Ditto sender = DittoFactory.create(
                        Ledger.config(createFilled("sender")).withConnect(tls));
                Ditto receiver =
                        DittoFactory.create(Ledger.config(create("receiver")).withConnect(tls))) {
            connect(sender, receiver);
            receive(receiver, Ledger.ALL, WRITES);
            Ledger.verify(receiver, WRITES);
            sendAttachment(receiver, sender);
        }
        return "two peers exchanged documents and an attachment over TLS on " + LOOPBACK;
    }

    String encryption() throws IOException {
        Path folder = createFilled("encrypted");
        DittoConfig config = Ledger.config(folder);
        DittoEncryptionKey first = DittoEncryptionKey.raw(randomBytes(KEY_BYTES));
        DittoEncryptionKey second = DittoEncryptionKey.raw(randomBytes(KEY_BYTES));
        DittoFactory.changeEncryptionKey(config, first);
        try (Ditto ditto = DittoFactory.create(config.withEncryptionKey(first))) {
            Ledger.append(ditto, WRITES + 1);
        }
        DittoFactory.changeEncryptionKey(config.withEncryptionKey(first), second);
        requireRejection(config.withEncryptionKey(first), ErrorCode.ENCRYPTION_KEY_INVALID, "the old key still works");
        verify(config.withEncryptionKey(second), WRITES + 1);
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                require(!Files.readString(file, ISO_8859_1).contains(Ledger.MARKER), file + " has plain text");
            }
        }
        return "encrypted a database and rotated its key; no file has plain text";
    }

    /** Creates a database with this store, which the SDK's configuration cannot choose. */
    private Path create(String name) {
        Path folder = scratch.resolve(store + "-" + name);
        OpenDatabase.openDevice(store.chosenIn(DatabaseOptions.peer(folder, Ledger.DATABASE_ID)))
                .close();
        return folder;
    }

    private Path createFilled(String name) {
        Path folder = create(name);
        try (Ditto ditto = DittoFactory.create(Ledger.config(folder))) {
            for (int number = 1; number <= WRITES; number++) {
                Ledger.append(ditto, number);
            }
        }
        return folder;
    }

    private static void verify(DittoConfig config, long acknowledged) {
        try (Ditto ditto = DittoFactory.create(config)) {
            Ledger.verify(ditto, acknowledged);
        }
    }

    private static void requireRejection(DittoConfig config, ErrorCode expected, String fault) {
        try (Ditto opened = DittoFactory.create(config)) {
            throw CommandFailure.failure(fault);
        } catch (DittoException rejection) {
            if (!rejection.getCode().equals(expected.text())) {
                throw rejection;
            }
        }
    }

    /** Starts sync on loopback only, so that no other device sees these peers. */
    private static void connect(Ditto listener, Ditto dialler) throws IOException {
        int port;
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = probe.getLocalPort();
        }
        listener.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false)
                .listen()
                .tcp()
                .isEnabled(true)
                .interfaceIp(LOOPBACK)
                .port(port));
        dialler.updateTransportConfig(
                config -> config.setAllPeerToPeerEnabled(false).connect().addTcpServers(LOOPBACK + ":" + port));
        listener.sync.start();
        dialler.sync.start();
    }

    /** Subscribes to a query, and waits until it has that many documents. */
    private static void receive(Ditto ditto, String query, int count) throws InterruptedException {
        CountDownLatch arrived = new CountDownLatch(1);
        ditto.sync.registerSubscription(query);
        try (DittoStoreObserver observer = ditto.store.registerObserver(query, result -> {
            if (result.getItems().size() == count) {
                arrived.countDown();
            }
        })) {
            arrived.await();
        }
    }

    private static void sendAttachment(Ditto from, Ditto to)
            throws IOException, InterruptedException, ExecutionException {
        byte[] photo = randomBytes(ATTACHMENT_BYTES);
        try (DittoAttachment file = from.store.newAttachment(new ByteArrayInputStream(photo))) {
            from.store
                    .execute("INSERT INTO photos DOCUMENTS (:photo)", Map.of("photo", Map.of("file", file)))
                    .close();
        }
        String query = "SELECT * FROM photos";
        receive(to, query, 1);
        var token = to.store
                .execute(query)
                .getItems()
                .getFirst()
                .getValue()
                .get("file")
                .asAttachmentToken();
        var fetched =
                to.getStore().fetchAttachment(token).toCompletableFuture().get().asCompleted();
        if (fetched == null) {
            throw CommandFailure.failure("the attachment has not arrived");
        }
        try (DittoAttachment file = fetched.getAttachment();
                InputStream data = file.getInputStream()) {
            require(Arrays.equals(photo, data.readAllBytes()), "the attachment has arrived damaged");
        }
    }

    private static byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }
}
