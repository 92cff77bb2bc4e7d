package io.ibid.runtime;

import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.env.Env;
import io.ibid.core.env.Offload;
import io.ibid.core.query.execution.Procedures;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.runtime.device.LogUploads;
import io.ibid.runtime.device.Machine;
import io.ibid.runtime.device.MetadataStore;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.statement.StatementHost;
import io.ibid.runtime.sync.SyncState;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Supplies an {@link Engine} with everything that needs threads, files or sockets. The JVM, the Wasm module and the
 * simulator each implement it. The defaults suit a host that has one thread. Any thread may call these methods.
 */
public interface EngineHost extends StatementHost {
    /** The size of heap of a host that cannot ask for its limit, such as a worker. */
    long ASSUMED_HEAP_BYTES = 1L << 30;

    /** Returns the effects that the core uses. The engine lets the application approve the links that they dial. */
    Env env();

    /** Returns the serial executor to which the engine's state is confined. Any thread may post a task to it. */
    Executor loop();

    DatabaseConfig config();

    Machine machine();

    /** Returns the effects that logins use. The engine calls this once. */
    LoginHost logins();

    /** Returns the state of the host's transports. The engine first calls this after its constructor has returned. */
    SyncState syncState();

    /** Returns the place of the small peer info's metadata. The engine calls this once. */
    default MetadataStore metadataStore(LocalState localState) {
        return MetadataStore.in(localState);
    }

    /** Returns the rows of {@code system:logs}. */
    SystemCollection logs();

    /** Returns the log that a server may request, or null while the host keeps none. */
    default LogUploads.@Nullable LogArchive logArchive() {
        return null;
    }

    /** Returns the functions of EXECUTE FUNCTION. They may block, so the engine calls them off the loop. */
    Procedures procedures(Caller caller);

    /** Returns whether the application has asked for a database that is gone once it is closed. */
    default boolean isInMemory() {
        return false;
    }

    /** Returns the remedies of {@code system:sync_diagnosis} that replace those for the command line. */
    default Map<Cause, String> remedies() {
        return Collections.emptyMap();
    }

    /**
     * Returns the executor that evaluates the query of one new observer, and calls its listener. Remote queries run on
     * one too. On a host with threads, a slow task must delay no other.
     */
    default Executor observerExecutor() {
        return loop();
    }

    /**
     * Returns the executor of the queries that calls ask for. On a host with threads, long queries must delay neither
     * writes nor sync.
     */
    default Offload readers() {
        return env().offload();
    }

    /** Returns the size of heap that the host plans with. */
    default long heapBytes() {
        return ASSUMED_HEAP_BYTES;
    }

    /** Passes a failure that the application has not handled to the platform's handler. The engine has logged it. */
    default void reportUnhandled(Throwable failure) {}
}
