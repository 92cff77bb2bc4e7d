package io.ibid.runtime.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.env.Blobs;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Env;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Randomness;
import io.ibid.core.env.Signatures;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.query.execution.Procedures;
import io.ibid.core.settings.Parameters;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.DatabaseConfigs;
import io.ibid.runtime.Engine;
import io.ibid.runtime.EngineHost;
import io.ibid.runtime.device.Machine;
import io.ibid.runtime.device.MetadataStore;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.login.LoginHttp;
import io.ibid.runtime.login.LoginStore;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.sync.ServerOnlySync;
import io.ibid.runtime.sync.SetterOrder;
import io.ibid.runtime.sync.SyncState;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The device and its watches in virtual time. */
class DeviceCallsTest {
    private static final long WRITE_MS = 10;

    private final Host host = new Host();

    @Test
    void other_peers_see_a_name_only_once_it_is_announced() {
        host.call("device.set", "{'name': 'till'}");
        host.call("presence.set", "{'metadata': {'role': 'cashier'}}");
        assertThat(host.announced().deviceName()).isEqualTo("machine");
        assertThat(host.announced().metadata()).isEqualTo("{\"role\":\"cashier\"}");
        assertThat(host.engine.device().graph().local().description())
                .extracting(PeerDescription::deviceName)
                .isEqualTo("till");

        host.engine.device().announceName();
        assertThat(host.announced().deviceName()).isEqualTo("till");

        host.call("device.set", "{'name': 'bar', 'isImmediate': true}");
        assertThat(host.announced().deviceName()).isEqualTo("bar");
    }

    @Test
    void only_a_real_change_sends_an_event_before_its_reply() {
        host.call("presence.observe", "{}");
        host.call("smallPeerInfo.observe", "{}");

        assertThat(host.call("presence.set", "{'metadata': {'a': 1}}")).containsExactly("EVENT", "REPLY");
        assertThat(host.call("presence.set", "{'metadata': {'a': 1}}")).containsExactly("REPLY");
        assertThat(host.call("smallPeerInfo.set", "{'metadata': {'a': 1}}")).containsExactly("EVENT", "REPLY");
        assertThat(host.call("smallPeerInfo.set", "{'isEnabled': true}")).containsExactly("REPLY");
    }

    @Test
    void a_getter_waits_for_the_write_of_an_earlier_setter() {
        host.start("smallPeerInfo.set", "{'metadata': {'a': 1}}");
        host.start("smallPeerInfo.get", "{}");
        host.advance(WRITE_MS - 1);
        assertThat(host.kinds).isEmpty();

        host.advance(1);

        assertThat(host.kinds).containsExactly("REPLY", "REPLY");
        assertThat(host.last).contains("\"metadata\":{\"a\":1}");
        assertThat(host.stored).isEqualTo("{\"a\":1}");
    }

    @Test
    void a_later_setter_neither_waits_for_the_write_nor_shows_in_an_earlier_getter() {
        host.start("smallPeerInfo.set", "{'metadata': {'a': 1}}");
        host.start("smallPeerInfo.get", "{}");
        host.start("smallPeerInfo.set", "{'isEnabled': false, 'metadata': {'a': 2}}");
        assertThat(host.engine.device().report().isEnabled()).isFalse();

        host.advance(WRITE_MS);
        assertThat(host.last).contains("\"metadata\":{\"a\":1}", "\"isEnabled\":true");
        host.advance(WRITE_MS);
        assertThat(host.stored).isEqualTo("{\"a\":2}");
    }

    @Test
    void metadata_that_is_rejected_or_not_stored_changes_nothing() {
        assertThat(host.call("smallPeerInfo.set", "{'isEnabled': false, 'metadataJson': '[]'}"))
                .containsExactly("ERROR");
        host.writeFailure = new IbidException(ErrorCode.IO_OPERATION_FAILED, "the disk is full");
        assertThat(host.call("smallPeerInfo.set", "{'metadata': {'a': 1}}")).containsExactly("ERROR");

        assertThat(host.last).contains("the disk is full");
        assertThat(host.engine.device().report().isEnabled()).isTrue();
        assertThat(host.engine.device().report().metadata()).isEqualTo("{}");
    }

    @Test
    void a_report_is_withheld_from_servers_while_it_is_off_or_local() {
        for (String change : List.of("{'isEnabled': false}", "{'isEnabled': true, 'syncScope': 'LocalPeerOnly'}")) {
            host.call("smallPeerInfo.set", change);
            assertThat(host.engine.database().presence().details().isHiddenFromServers())
                    .isTrue();
        }
        host.call("smallPeerInfo.set", "{'syncScope': 'BigPeerOnly'}");
        assertThat(host.engine.database().presence().details().isHiddenFromServers())
                .isFalse();
    }

    @Test
    void watches_do_not_wake_an_idle_device() {
        Host unwatched = new Host();
        for (String watch : List.of("presence.observe", "smallPeerInfo.observe", "sync.connection")) {
            host.start(watch, "{}");
        }
        host.start("sync.arrival", "{'commit': 1}");
        assertThat(host.kinds).containsExactly("EVENT", "EVENT", "EVENT", "EVENT");

        assertThat(host.advance(3_600_000)).isEqualTo(unwatched.advance(3_600_000));
    }

    private record Task(long atMs, long order, Runnable work) {}

    /** A device without peers, whose metadata takes {@link #WRITE_MS} to store. */
    private static final class Host implements EngineHost, Clock, Timers, Randomness, Signatures, MetadataStore {
        final List<String> kinds = new ArrayList<>();
        final Engine engine;
        String last = "";

        @Nullable
        String stored;

        @Nullable
        Throwable writeFailure;

        private final PriorityQueue<Task> tasks =
                new PriorityQueue<>(Comparator.comparingLong(Task::atMs).thenComparingLong(Task::order));
        private final Random random = new Random(1);
        private final Offload offload = (work, done) -> after(0, () -> {
            work.run();
            done.accept(null);
        });
        private final Calls calls = new Calls((client, ticket, kind, cbor) -> {
            kinds.add(kind.name());
            last = Json.write(Cbor.decodeAny(cbor));
        });
        private long nowMs;
        private long order;

        Host() {
            engine = new Engine(this);
            engine.device().open();
            new DeviceCalls(engine, new SetterOrder(), "shop").register(calls);
            new SubscriptionCalls(engine).register(calls);
            advance(60_000);
        }

        void start(String method, String arguments) {
            calls.start("app", ++order, method, Cbor.encode(Json.parse(arguments.replace('\'', '"'))));
        }

        /** Returns the kinds of the messages that the call has caused. */
        List<String> call(String method, String arguments) {
            kinds.clear();
            start(method, arguments);
            advance(WRITE_MS);
            return kinds;
        }

        PeerDescription announced() {
            advance(0);
            return Objects.requireNonNull(engine.database().presence().description());
        }

        /** Returns the times at which the loop has woken. */
        Set<Long> advance(long ms) {
            long endMs = nowMs + ms;
            Set<Long> wakes = new TreeSet<>();
            while (!tasks.isEmpty() && tasks.peek().atMs() <= endMs) {
                Task next = tasks.remove();
                nowMs = next.atMs();
                wakes.add(nowMs);
                next.work().run();
            }
            nowMs = endMs;
            return wakes;
        }

        /** Returns an object whose methods return the results of their names, or else null. */
        private static <T> T stub(Class<T> type, Map<String, Object> results) {
            return type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(),
                    new Class<?>[] {type},
                    (self, method, args) -> results.get(method.getName())));
        }

        @Override
        public Timer after(long delayMs, Runnable work) {
            Task task = new Task(nowMs + delayMs, order++, work);
            tasks.add(task);
            return () -> tasks.remove(task);
        }

        @Override
        public long wallMs() {
            return 1_800_000_000_000L + nowMs;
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
        public byte[] sign(byte[] message) {
            return new byte[Signatures.BYTES];
        }

        @Override
        public boolean isSigned(PeerKey signer, byte[] message, byte[] signature) {
            return true;
        }

        @Override
        public @Nullable String read() {
            return stored;
        }

        @Override
        public void write(String json, Consumer<@Nullable Throwable> done) {
            after(WRITE_MS, () -> {
                stored = writeFailure == null ? json : stored;
                done.accept(writeFailure);
            });
        }

        @Override
        public MetadataStore metadataStore(LocalState localState) {
            return this;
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
                    (address, dialler) -> dialler.failed("nobody listens"),
                    this,
                    stub(Blobs.class, Map.of()),
                    new MemoryStorage(),
                    new MemoryStorage(),
                    MemoryAccounts.ofHeap(1 << 30));
        }

        @Override
        public Executor loop() {
            return task -> after(0, task);
        }

        @Override
        public DatabaseConfig config() {
            byte[] key = HexFormat.of().parseHex("03" + "ca".repeat(StoreIdentity.KEY_LENGTH - 1));
            return DatabaseConfigs.of(
                    new StoreIdentity("shop", key), new Parameters(false, Map.of(), Value.Struct.EMPTY), false, false);
        }

        @Override
        public Machine machine() {
            return stub(Machine.class, Map.of("name", "machine", "os", "Linux"));
        }

        @Override
        public LoginHost logins() {
            return new LoginHost(
                    "pk",
                    challenge -> challenge,
                    fields -> null,
                    stub(LoginStore.class, Map.of()),
                    stub(LoginHttp.class, Map.of()),
                    offload);
        }

        @Override
        public SyncState syncState() {
            return new ServerOnlySync(engine.database(), () -> false, () -> false);
        }

        @Override
        public SystemCollection logs() {
            return stub(SystemCollection.class, Map.of("name", "logs"));
        }

        @Override
        public Procedures procedures(Caller caller) {
            return stub(Procedures.class, Map.of());
        }
    }
}
