package io.ibid.web;

import io.ibid.core.database.Database;
import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.env.Blobs;
import io.ibid.core.env.Env;
import io.ibid.core.env.Links;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.settings.Parameters;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.value.Value;
import io.ibid.web.engine.Calls;
import io.ibid.web.engine.Loop;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One open database on the thread of a worker. This class only connects the parts, and closes them in order. */
public final class Engine {
    private static final Logger LOG = Logs.of(Engine.class);

    /** The size of heap from which the memory budget is derived. A worker cannot ask for its real limit. */
    private static final long HEAP_BYTES = 1L << 30;

    private final Loop loop;
    private final Calls calls;
    private final Database database;

    /** @param options what the page has configured, such as {@code databaseID} */
    public Engine(Loop loop, Calls calls, Value.Struct options) {
        this.loop = loop;
        this.calls = calls;
        String databaseId = ((Value.Text) options.get("databaseID")).value();
        MemoryAccounts memory = MemoryAccounts.ofHeap(HEAP_BYTES);

        byte[] key = new byte[PeerKey.LENGTH];
        loop.fill(key);
        Absent absent = new Absent();

        Links links = (address, dialler) -> loop.execute(() -> dialler.failed("there is no network"));

        Env env = new Env(
                loop,
                loop,
                loop,
                loop,
                loop,
                loop.fsyncs(),
                links,
                absent,
                absent,
                new MemoryStorage(),
                new MemoryStorage(),
                memory);
        this.database = new Database(
                env,
                new DatabaseConfig(
                        new StoreIdentity(databaseId, key),
                        new Parameters(false, Map.of()),
                        SyncConfig.of(databaseId, PeerKey.of(key), false)));
        loop.onFailure(this::stopWrites);
        loop.execute(database.indexing()::resume);
    }

    public Database database() {
        return database;
    }

    /** Loop. Closes the database, and then runs {@code done}. */
    public void close(Runnable done) {
        calls.cancelAll();
        database.indexing().stop();
        database.liveQueries().stop();
        loop.close();
        database.close();
        done.run();
    }

    /** A task of the loop threw: an invariant is broken, and nothing after it can be trusted. */
    private void stopWrites(Throwable cause) {
        LOG.error("A broken invariant stops the database {}", database.databaseId(), cause);
        database.writer().makeReadOnly(cause);
    }

    /** A database without a folder has neither attachments nor a device key. */
    private static final class Absent implements Blobs, Signatures {
        @Override
        public Writing append() {
            throw unsupported();
        }

        @Override
        public @Nullable Reading open(String name) {
            return null;
        }

        @Override
        public long length(String name) {
            return -1;
        }

        @Override
        public void delete(String name) {}

        @Override
        public Partial partial(String name) {
            throw unsupported();
        }

        @Override
        public void retain(Predicate<String> isFinished, Predicate<String> isPartial) {}

        @Override
        public byte[] sign(byte[] message) {
            throw unsupported();
        }

        @Override
        public boolean isSigned(PeerKey signer, byte[] message, byte[] signature) {
            return false;
        }

        private static IbidException unsupported() {
            return new IbidException(ErrorCode.SDK_UNSUPPORTED, "The database has no folder");
        }
    }
}
