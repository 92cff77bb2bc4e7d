package io.ibid.bridge.calls;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.settings.Parameters;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.logging.LogRotation;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.peer.runtime.thread.InFlight;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.peer.transport.tls.TrustedCertificates;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.EngineCalls;
import io.ibid.runtime.calls.OpenOptions;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.statement.Thrown;
import io.ibid.runtime.threshold.SdkThreshold;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One open database that is used through calls alone. Any thread may use it, also from the callback. Only {@link #open}
 * blocks; the other methods take effect in the order in which they were called.
 */
public final class CallHost implements CallLoop {
    private static final Logger LOG = Logs.of(CallHost.class);
    private static final byte DER_SEQUENCE = 0x30;
    private static final int HEAP_BYTES_PER_OBSERVER_THREAD = 32 << 20;

    private final OpenDatabase database;
    private final Loop loop;
    private final Calls.Outbox callback;
    private final Calls calls = new Calls(this::post);
    private final DatabaseCalls databaseCalls;
    private final EngineCalls engineCalls;
    private final AtomicBoolean hasCallbackFailed = new AtomicBoolean();
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** The running callbacks. The threads of observers and of the log may outlive the database. */
    private final InFlight callbacks = new InFlight();

    /** Whether the calls have been cancelled for good. Loop only. */
    private boolean hasEnded;

    /**
     * Opens or creates a database, and salvages it if it is damaged. Also installs the log of the process, if that has
     * not happened yet.
     *
     * @param callback receives all replies, errors and events. It runs on the engine's threads, possibly on several at
     *     once, and must not block. The messages of one call arrive in order
     * @throws IbidException which {@link Calls#describe} encodes for the client
     */
    public static CallHost open(OpenOptions options, Calls.Outbox callback) {
        Logs.install(LogRouter.INSTANCE);
        options.server(); // rejects an invalid address, before the directory is created
        String caFile = options.serverCaFile();
        TrustedCertificates trust =
                caFile == null ? null : TrustedCertificates.read(Arguments.pathOf("serverCaFile", caFile));
        OpenDatabase database = OpenDatabase.openDevice(databaseOptions(options));
        try {
            if (trust != null) {
                database.sync().trustServers(trust);
            }
            LogRouter.INSTANCE.open(
                    logFolder(database), () -> LogRotation.of(database.parameters()), database.cipher());
            return new CallHost(database, options, callback);
        } catch (RuntimeException | Error e) {
            close(database);
            throw e;
        }
    }

    /** Returns options under which a new folder gets sorted files, as with {@code ibid-lite}. */
    public static DatabaseOptions databaseOptions(OpenOptions options) {
        String sharedKey = sharedKeyIn(options);
        byte[] encryptionKey = options.encryptionKey();
        // This also rejects an invalid parameter, before the directory is created.
        Parameters.warnings(options.systemParameters()).forEach(LOG::warn);
        return StoreKind.SORTED_FILES
                .chosenIn(DatabaseOptions.peer(Folders.of(options), options.databaseId()))
                .sharing(sharedKey == null ? null : SharedKey.parse(sharedKey))
                .encryptedWith(encryptionKey == null ? null : new EncryptionKey(JcaProvider.INSTANCE, encryptionKey))
                .withParameters(options.systemParameters());
    }

    /** Some of Ditto's SDKs hold the shared key as bytes: its DER, or its text. */
    private static @Nullable String sharedKeyIn(OpenOptions options) {
        if (!(options.fields().get("connect") instanceof Value.Struct connect
                && connect.get("privateKey") instanceof Value.Binary(byte[] key))) {
            return options.sharedKey();
        }
        return key.length > 0 && key[0] == DER_SEQUENCE
                ? Base64.getEncoder().encodeToString(key)
                : new String(key, StandardCharsets.US_ASCII);
    }

    private static Path logFolder(OpenDatabase database) {
        return database.directory().resolve(LogRouter.FOLDER);
    }

    /**
     * Returns once the kept login is in effect, because a crash may have come before the former user's work was hidden.
     */
    private CallHost(OpenDatabase database, OpenOptions options, Calls.Outbox callback) {
        this.database = database;
        this.callback = callback;
        this.loop = database.loop();
        // A garbage collection pause looks like a blocked listener, and each further thread would fill the heap more.
        database.limitObserverThreads(
                (int) Math.max(2, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_OBSERVER_THREAD));
        this.databaseCalls = new DatabaseCalls(database, options);
        CompletableFuture<EngineCalls> ready = new CompletableFuture<>();
        loop.runSoon(() -> {
            try {
                EngineCalls registered = databaseCalls.register(calls);
                registered.whenReady(() -> ready.complete(registered));
            } catch (RuntimeException | Error e) {
                ready.completeExceptionally(e);
            }
        });
        try {
            this.engineCalls = ready.join();
        } catch (CompletionException e) {
            throw Thrown.again(Objects.requireNonNull(e.getCause()));
        }
        databaseCalls.forHost().onOpened();
    }

    /** Returns the database, for statements that run on their caller's thread. */
    public OpenDatabase database() {
        return database;
    }

    /**
     * Ends sync for good, because the database is about to close. Call it before the last client disconnects. Otherwise
     * remote peers would see its subscriptions end, and could connect without its approval.
     */
    public void endSync() {
        execute(open -> databaseCalls.endSync());
    }

    @Override
    public void execute(Consumer<Calls> task) {
        if (!isClosing.get()) {
            loop.execute(() -> runUnlessEnded(task));
        }
    }

    @Override
    public void runSoon(Consumer<Calls> task) {
        if (!isClosing.get()) {
            loop.runSoon(() -> runUnlessEnded(task));
        }
    }

    private void runUnlessEnded(Consumer<Calls> task) {
        if (!hasEnded) {
            task.accept(calls);
        }
    }

    /**
     * Closes the database. Calls that have no answer by then get none, and later calls are ignored. Idempotent.
     *
     * @param done runs on any thread, once the directory is unlocked and the callback has run for the last time
     */
    public void close(Runnable done) {
        if (isClosing.compareAndSet(false, true)) {
            Threads.startUrgent("ibid-" + database.databaseId() + "-close", this::drainAndClose);
        }
        CompletableFuture<Void> unused = closed.thenRun(done).exceptionally(failure -> {
            LOG.error("The callback for the closing of the database {} has failed", database.databaseId(), failure);
            return null;
        });
    }

    private void drainAndClose() {
        CountDownLatch drained = new CountDownLatch(1);
        loop.execute(() -> {
            hasEnded = true;
            databaseCalls.endSync();
            engineCalls.close(drained::countDown);
        });
        try {
            if (!drained.await(SdkThreshold.CLOSE_DRAIN_MS.value(), TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "Closing the database {} cancels the writes and setters that are still running",
                        database.databaseId());
            }
            databaseCalls.close();
            close(database);
        } catch (InterruptedException | RuntimeException e) {
            LOG.error("Closing the database {} failed", database.databaseId(), e);
        } finally {
            databaseCalls.forHost().onClosed();
            callbacks.close(Long.MAX_VALUE);
            closed.complete(null);
        }
    }

    private static void close(OpenDatabase database) {
        try {
            LogRouter.INSTANCE.close(logFolder(database));
        } finally {
            database.close();
        }
    }

    /** A failure of the callback must not reach the loop, which would take it for a broken invariant. */
    private void post(String client, long id, Calls.Kind kind, byte[] cbor) {
        if (!callbacks.tryEnter()) {
            return;
        }
        try {
            callback.post(client, id, kind, cbor);
        } catch (RuntimeException | Error e) {
            // The line may be sent to the callback, so logging each failure would never end.
            if (!hasCallbackFailed.getAndSet(true)) {
                LOG.error(
                        "The callback of the database {} has failed, and its message is lost",
                        database.databaseId(),
                        e);
            }
        } finally {
            callbacks.exit();
        }
    }

    /** Returns the names of the calls that this host has. */
    public SortedSet<String> callNames() {
        return calls.names();
    }
}
