package io.ibid.runtime.sync;

import io.ibid.core.database.Database;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.link.ServerAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The transports of a host without ports, discovery and radios, which only dials servers. Nothing blocks. Loop only. */
public record DialOnlyTransports(Database database, Dialling dialling) implements TransportHost {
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
    public void serve(TransportConfig.@Nullable Http http) {
        if (http != null) {
            throw unsupported("listen for HTTP");
        }
    }

    @Override
    public void start(List<String> listen, List<String> dialled) {
        change(listen, dialled, failure -> {
            throw failure;
        });
    }

    @Override
    public void change(List<String> listen, List<String> dialled, Consumer<RuntimeException> failed) {
        List<String> urls = dialled.stream().filter(ServerAddress::isUrl).toList();
        if (!listen.isEmpty() || urls.size() < dialled.size()) {
            failed.accept(unsupported("use TCP"));
        }
        dialling.dial(urls);
    }

    private static IbidException unsupported(String action) {
        return new IbidException(
                ErrorCode.SDK_UNSUPPORTED, "This platform cannot " + action + "; it syncs through a server only");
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
