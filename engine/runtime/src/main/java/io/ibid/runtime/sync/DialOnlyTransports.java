package io.ibid.runtime.sync;

import io.ibid.core.database.Database;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The transports of a host without ports, discovery and radios, which only dials servers. Nothing blocks. Loop only. */
public final class DialOnlyTransports implements TransportHost {
    private final Database database;
    private final Dialling dialling;

    public DialOnlyTransports(Database database, Dialling dialling) {
        this.database = database;
        this.dialling = dialling;
    }

    @Override
    public boolean hasPorts() {
        return false;
    }

    @Override
    public void run(Runnable work, Consumer<@Nullable Throwable> done) {
        Throwable failure = null;
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            failure = e;
        }
        done.accept(failure);
    }

    @Override
    public void configureDiscovery(TransportConfig config) {
        database.setSyncGroup(config.syncGroup());
    }

    @Override
    public void start(List<String> listen, List<String> dialled) {
        dialling.dial(dialled);
    }

    @Override
    public void change(List<String> listen, List<String> dialled, Consumer<RuntimeException> failed) {
        dialling.dial(dialled);
    }

    @Override
    public void stop() {
        dialling.stop();
    }

    @Override
    public void reconnect() {
        dialling.reconnect();
    }

    @Override
    public void applyParameters() {
        database.parametersChanged();
    }
}
