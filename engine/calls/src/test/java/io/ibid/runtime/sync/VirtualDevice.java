package io.ibid.runtime.sync;

import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.env.Blobs;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Env;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Randomness;
import io.ibid.core.env.Signatures;
import io.ibid.core.env.Timers;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.query.execution.Procedures;
import io.ibid.core.settings.Parameters;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Value;
import io.ibid.runtime.DatabaseConfigs;
import io.ibid.runtime.Engine;
import io.ibid.runtime.EngineHost;
import io.ibid.runtime.device.Machine;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.login.LoginHttp;
import io.ibid.runtime.login.LoginStore;
import io.ibid.runtime.statement.Caller;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** An engine in virtual time. Its dials fail, and its server lets "ann" log in for ten minutes. */
final class VirtualDevice implements EngineHost, Clock, Timers, Randomness, LoginStore, LoginHttp {
    static final long LOGIN_MS = 600_000;

    private record Task(long atMs, long order, Runnable work) {}

    final List<String> dials = new ArrayList<>();
    final Engine engine;

    /** How far the wall clock is ahead of the monotonic one, as after a sleep. */
    long wallOffsetMs = 1_800_000_000_000L;

    byte @Nullable [] savedLogins;

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atMs).thenComparingLong(Task::order));
    private final Random random = new Random(1);
    private final Offload offload = (work, done) -> after(0, () -> {
        work.run();
        done.accept(null);
    });
    private final Value.Struct parameters;
    private long nowMs;
    private long order;
    private long wakeUps;

    VirtualDevice(Value.Struct parameters) {
        this.parameters = parameters;
        this.engine = new Engine(this);
    }

    void advance(long ms) {
        long endMs = nowMs + ms;
        while (!tasks.isEmpty() && tasks.peek().atMs() <= endMs) {
            Task next = tasks.remove();
            wakeUps += next.atMs() > nowMs ? 1 : 0;
            nowMs = next.atMs();
            next.work().run();
        }
        nowMs = endMs;
    }

    /** Returns how often a timer has ended a rest of the loop. */
    long wakeUps() {
        return wakeUps;
    }

    @Override
    public Timer after(long delayMs, Runnable work) {
        Task task = new Task(nowMs + delayMs, order++, work);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public long wallMs() {
        return nowMs + wallOffsetMs;
    }

    @Override
    public long monotonicMs() {
        return nowMs;
    }

    @Override
    public void fill(byte[] bytes) {
        random.nextBytes(bytes);
    }

    @Override
    public long below(long bound) {
        return random.nextLong(bound);
    }

    @Override
    public Env env() {
        return new Env(
                this,
                this,
                this,
                offload,
                offload,
                offload,
                (address, dialler) -> {
                    dials.add(address);
                    after(0, () -> dialler.failed("nobody listens"));
                },
                unused(Signatures.class),
                unused(Blobs.class),
                new MemoryStorage(),
                new MemoryStorage(),
                MemoryAccounts.ofHeap(1 << 30));
    }

    private static <T> T unused(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            if (method.getName().equals("retain")) { // opening deletes stray blobs, and there are none
                return null;
            }
            throw new AssertionError("unexpected call of " + method);
        }));
    }

    @Override
    public Executor loop() {
        return task -> after(0, task);
    }

    @Override
    public DatabaseConfig config() {
        byte[] key = HexFormat.of().parseHex("03" + "ca".repeat(StoreIdentity.KEY_LENGTH - 1));
        return DatabaseConfigs.of(
                new StoreIdentity("shop", key), new Parameters(false, Map.of(), parameters), false, false);
    }

    @Override
    public Machine machine() {
        return unused(Machine.class);
    }

    @Override
    public LoginHost logins() {
        return new LoginHost("pk", challenge -> challenge, fields -> null, this, this, offload);
    }

    @Override
    public SyncState syncState() {
        return unused(SyncState.class);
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
        return unused(Procedures.class);
    }

    @Override
    public byte @Nullable [] read() {
        return savedLogins;
    }

    @Override
    public void write(byte[] content) {
        savedLogins = content;
    }

    @Override
    public void delete() {
        savedLogins = null;
    }

    @Override
    public Connection open(ServerAddress server) {
        return new Connection() {
            @Override
            public void send(URI uri, @Nullable String json, Listener listener) {
                String response = json == null
                        ? "{\"challenge\": \"c\"}"
                        : "{\"jwt\": \"jwt\", \"userID\": \"ann\", \"expirationSeconds\": " + LOGIN_MS / 1_000 + "}";
                listener.onBytes(response.getBytes(StandardCharsets.UTF_8));
                listener.onComplete(200);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void setRoutingHint(long hint) {}
}
