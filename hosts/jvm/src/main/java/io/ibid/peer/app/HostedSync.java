package io.ibid.peer.app;

import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.platform.Uninterruptibly;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Departure;
import io.ibid.runtime.statement.Thrown;
import io.ibid.runtime.sync.SetterOrder;
import io.ibid.runtime.sync.SyncLifecycle;
import io.ibid.runtime.sync.TransportConditions;
import io.ibid.runtime.sync.TransportConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SyncLifecycle} of a database for threads that may block: those of a Java application and of its
 * {@link Host}. A method returns once its change has taken effect, and throws its failure. The caller opens and closes the
 * ports itself, so no further thread is needed. Any thread but the loop's.
 */
public final class HostedSync {
    private final OpenDatabase database;
    private final SyncLifecycle lifecycle;
    private final HostedLifecycle forHost;

    /** The work that the loop hands to the caller which holds the monitor. */
    private final BlockingQueue<Runnable> work = new LinkedBlockingQueue<>();

    // Guarded by the monitor.
    private int changesInFlight;
    private boolean isClosed;

    /** @param server the server at which the application logs in; null if the database has none */
    public HostedSync(OpenDatabase database, @Nullable ServerAddress server) {
        this.database = database;
        Transports transports = new Transports(database, server != null, HttpListener::find, work::add);
        this.lifecycle = database.engine().newLifecycle(server, transports);
        this.forHost = new HostedLifecycle(database, lifecycle, change -> tryAwait(() -> change));
    }

    public TransportConditions conditions() {
        return lifecycle.conditions();
    }

    public HostedLifecycle forHost() {
        return forHost;
    }

    public boolean isSyncActive() {
        return lifecycle.isActive();
    }

    /** See {@link SyncLifecycle#start}. Returns false if sync is closed. */
    public boolean tryStart(boolean hasExpirationHandler) {
        return tryChange(() -> done -> lifecycle.start(hasExpirationHandler, done));
    }

    /** @param latest is read in this change's turn, so that the last of several concurrent configurations wins */
    public void configure(Supplier<TransportConfig> latest) {
        tryChange(() -> {
            TransportConfig config = latest.get();
            return done -> lifecycle.configure(config, done);
        });
    }

    public void stop() {
        tryChange(() -> lifecycle::stop);
    }

    /** See {@link SyncLifecycle#leave}. Works after closing too. */
    public void leave(Departure departure) {
        if (!tryChange(() -> done -> lifecycle.leave(departure, done))) {
            database.sync().logins().leave(Objects.requireNonNull(lifecycle.server()), departure);
        }
    }

    /** See {@link SyncLifecycle#remember}. Does not block, and calls back on the loop. */
    public void remember(String secret, Consumer<@Nullable Throwable> done) {
        database.loop().execute(() -> lifecycle.remember(secret, null, done));
    }

    /** See {@link SyncLifecycle#switchTo}. Does not block, and calls back on the loop. */
    public void switchTo(String user, String secret, Consumer<@Nullable Throwable> done) {
        database.loop().execute(() -> lifecycle.switchTo(user, secret, done));
    }

    /** Stops sync for good. Call it before the database closes, since no later call may wait for the loop. */
    public void close() {
        tryChange(() -> {
            isClosed = true;
            return lifecycle::close;
        });
    }

    private boolean tryChange(Supplier<SetterOrder.Setter> change) {
        return MainThread.callOff(() -> tryAwait(change));
    }

    /** Begins a change on the loop, and runs its work until it has ended. Returns false if sync is closed. */
    private synchronized boolean tryAwait(Supplier<SetterOrder.Setter> next) {
        if (isClosed || database.isClosed()) {
            return false;
        }
        SetterOrder.Setter change = next.get();
        List<Throwable> failures = new ArrayList<>();
        database.loop()
                .execute(() -> change.start(failure -> work.add(() -> {
                    changesInFlight--;
                    if (failure != null) {
                        failures.add(failure);
                    }
                })));
        // The work may run code of the application, such as a stream's close. A change from there cannot wait for the
        // present one, whose caller completes both.
        if (++changesInFlight == 1) {
            runWork();
        }
        if (!failures.isEmpty()) {
            throw Thrown.again(failures.getFirst());
        }
        return true;
    }

    private void runWork() {
        while (changesInFlight > 0) {
            Uninterruptibly.<Runnable, RuntimeException>get(work::take).run();
        }
    }
}
