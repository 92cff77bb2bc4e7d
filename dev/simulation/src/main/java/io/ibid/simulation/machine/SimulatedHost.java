package io.ibid.simulation.machine;

import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.env.Env;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.execution.Procedures;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.EngineHost;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.sync.ServerOnlySync;
import io.ibid.runtime.sync.SyncState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/** Runs the {@link Engine} of one process of a shop's device, in virtual time. */
final class SimulatedHost implements EngineHost, io.ibid.runtime.device.Machine {
    private static final String NAME = "simulated";

    private final Env env;
    private final Executor loop;
    private final DatabaseConfig config;
    private final LoginHost logins;
    private final Engine engine;

    /** Opens the database. */
    SimulatedHost(Env env, Executor loop, DatabaseConfig config, LoginHost logins) {
        this.env = env;
        this.loop = loop;
        this.config = config;
        this.logins = logins;
        this.engine = new Engine(this);
    }

    Engine engine() {
        return engine;
    }

    @Override
    public Env env() {
        return env;
    }

    @Override
    public Executor loop() {
        return loop;
    }

    @Override
    public DatabaseConfig config() {
        return config;
    }

    @Override
    public LoginHost logins() {
        return logins;
    }

    @Override
    public io.ibid.runtime.device.Machine machine() {
        return this;
    }

    @Override
    public SyncState syncState() {
        return new ServerOnlySync(
                engine.database(), () -> true, () -> engine.logins().view().current(App.SERVER) != null);
    }

    @Override
    public SystemCollection logs() {
        return new SystemCollection() {
            @Override
            public String name() {
                return "logs";
            }

            @Override
            public List<Value.Struct> rows() {
                return List.of();
            }
        };
    }

    @Override
    public Procedures procedures(Caller caller) {
        return metadata -> {
            throw new IbidException(ErrorCode.QUERY_UNSUPPORTED, "A simulated device makes no support bundles");
        };
    }

    // ---- the machine

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String os() {
        return NAME;
    }

    @Override
    public String storageKind() {
        return NAME;
    }

    @Override
    public String language() {
        return NAME;
    }

    @Override
    public String platform() {
        return NAME;
    }

    @Override
    public String commit() {
        return NAME;
    }

    @Override
    public int cores() {
        return 1;
    }

    @Override
    public long memoryBytes() {
        return SimulatedPeer.HEAP_BYTES;
    }

    @Override
    public Map<String, Long> diskUsage() {
        return Collections.emptySortedMap();
    }
}
