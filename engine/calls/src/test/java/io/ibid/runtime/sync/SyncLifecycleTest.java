package io.ibid.runtime.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.AuthCalls;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.SyncCalls;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The rules of starting, configuring and stopping sync, through the calls and in virtual time. */
class SyncLifecycleTest {
    private static final ServerAddress SERVER = ServerAddress.parse("https://main.test");
    private static final long WORK_MS = 10;
    private static final long SETTLE_MS = 500;
    private static final List<String> OK = List.of("null");
    private static final String LOGIN = "{'provider': 'staff', 'token': 'ann'}";
    private static final String BOTH_PORTS = """
            {'listen': {'tcp': {'enabled': true, 'interfaceIp': 'lo', 'port': 1}, 'http': {'enabled': true, 'port': 2}},
             'connect': {'tcpServers': ['till:1']}}""";

    private VirtualDevice device = new VirtualDevice(Value.Struct.EMPTY);
    private final Ports ports = new Ports();

    /** The messages of each call, by its id. */
    private final List<List<String>> messages = new ArrayList<>();

    private final Calls calls = new Calls((client, id, kind, cbor) -> {
        Value body = Cbor.decode(cbor);
        Value shown = kind == Calls.Kind.ERROR ? ((Value.Struct) body).get("code") : body;
        messages.get((int) id).add(Json.write(shown).replace("\"", ""));
    });

    /** A host whose work takes time. */
    private final class Ports implements TransportHost {
        private final Set<String> open = new TreeSet<>();
        private final Set<String> busy = new TreeSet<>();
        private int reconnects;

        @Override
        public boolean hasPorts() {
            return true;
        }

        @Override
        public void run(Runnable work, Consumer<@Nullable Throwable> done) {
            device.after(WORK_MS, () -> dialOnly().run(work, done));
        }

        @Override
        public void configureDiscovery(TransportConfig config) {}

        @Override
        public void serve(TransportConfig.@Nullable Http http) {
            open.removeIf(port -> port.startsWith("http:"));
            if (http != null) {
                bind("http:" + http.port());
            }
        }

        private void bind(String port) {
            if (busy.contains(port)) {
                throw new IbidException(ErrorCode.TRANSPORT_LISTEN_FAILED, port + " is busy");
            }
            open.add(port);
        }

        @Override
        public void start(List<String> listen, List<String> dialled) {
            listen.forEach(this::bind);
            device.engine.dialling().dial(dialled);
        }

        @Override
        public void change(List<String> listen, List<String> dialled, Consumer<RuntimeException> failed) {
            open.removeIf(port -> port.startsWith("lo:"));
            try {
                listen.forEach(this::bind);
            } catch (IbidException e) {
                failed.accept(e);
            }
            device.engine.dialling().dial(dialled);
        }

        @Override
        public void stop() {
            open.removeIf(port -> port.startsWith("lo:"));
            device.engine.dialling().stop();
        }

        @Override
        public void reconnect() {
            reconnects++;
        }

        @Override
        public void applyParameters() {}
    }

    private TransportHost dialOnly() {
        return new DialOnlyTransports(device.engine.database(), device.engine.dialling());
    }

    private SyncLifecycle open(@Nullable ServerAddress server, TransportHost host) {
        SyncLifecycle lifecycle = device.engine.newLifecycle(server, host);
        AuthCalls auth = new AuthCalls(device.engine, lifecycle, "task");
        auth.register(calls);
        new SyncCalls(lifecycle, auth::hasHandler, setting -> {}).register(calls);
        device.advance(0);
        return lifecycle;
    }

    /** Starts a call, and returns its messages as JSON without quotes. An error shows only its code. */
    private List<String> send(String method, String arguments) {
        List<String> received = new ArrayList<>();
        messages.add(received);
        calls.start("app", messages.size() - 1, method, Cbor.encode(Json.parse(arguments.replace('\'', '"'))));
        return received;
    }

    private List<String> call(String method, String arguments) {
        List<String> received = send(method, arguments);
        device.advance(SETTLE_MS);
        return received;
    }

    private List<String> call(String method) {
        return call(method, "{}");
    }

    private static String condition(String source, String condition) {
        return "{condition:" + condition + ",source:" + source + "}";
    }

    @Test
    void a_busy_port_fails_the_whole_start_until_it_is_free() {
        open(null, ports);
        ports.busy.add("lo:1");
        call("transports.set", BOTH_PORTS);
        List<String> conditions = call("transports.observe");

        assertThat(call("sync.start")).containsExactly("transport/listen-failed");
        assertThat(ports.open).isEmpty();
        assertThat(device.dials).isEmpty();
        assertThat(call("sync.isActive")).containsExactly("false");
        assertThat(conditions).endsWith(condition("Tcp", "TcpListenFailure"));
        call("transports.set", BOTH_PORTS);
        assertThat(conditions).endsWith(condition("Tcp", "TcpListenFailure"));

        ports.busy.clear();
        assertThat(call("sync.start")).isEqualTo(OK);
        assertThat(ports.open).containsExactly("http:2", "lo:1");
        assertThat(conditions).contains(condition("WebSocket", "Ok"));
        assertThat(conditions).endsWith(condition("Tcp", "CannotEstablishConnection"));
    }

    @Test
    void an_invalid_url_fails_the_start_before_any_port_opens() {
        open(null, ports);
        call("transports.set", "{'listen': {'http': {'enabled': true}}, 'connect': {'websocketUrls': ['ftp://x']}}");

        assertThat(call("sync.start")).containsExactly("validation/invalid");
        assertThat(ports.open).isEmpty();
    }

    @Test
    void a_database_with_a_server_starts_only_with_a_handler() {
        open(SERVER, ports);
        call("transports.set", BOTH_PORTS);
        assertThat(call("sync.start")).containsExactly("authentication/expiration-handler-missing");
        assertThat(ports.open).isEmpty();

        List<String> questions = call("auth.handler");
        assertThat(call("sync.start")).isEqualTo(OK);
        assertThat(questions).containsExactly("{leftMs:0,question:1}");
    }

    @Test
    void a_stop_during_a_start_takes_effect_after_it() {
        open(null, ports);
        call("transports.set", BOTH_PORTS);
        List<String> start = send("sync.start", "{}");
        List<String> between = send("sync.isActive", "{}");
        device.advance(WORK_MS / 2);
        List<String> stop = send("sync.stop", "{}");

        assertThat(call("sync.isActive")).containsExactly("false");
        assertThat(List.of(start, between, stop)).containsExactly(OK, List.of("true"), OK);
        assertThat(ports.open).isEmpty();
    }

    @Test
    void while_sync_is_active_the_usable_parts_of_a_configuration_take_effect() {
        open(null, ports);
        call("sync.start");
        List<String> conditions = call("transports.observe");
        List<String> status = call("sync.observe");
        ports.busy.add("http:2");

        assertThat(call("transports.set", BOTH_PORTS)).isEqualTo(OK);
        assertThat(ports.open).containsExactly("lo:1");
        assertThat(device.dials).contains("till:1");
        assertThat(conditions).contains(condition("WebSocket", "TcpListenFailure"));
        assertThat(status).endsWith("{isActive:true,problem:http:2 is busy}");

        call("transports.set", "{}");
        assertThat(ports.open).isEmpty();
        assertThat(conditions).contains(condition("WebSocket", "Unknown"));
        assertThat(conditions).endsWith(condition("Tcp", "Ok"));
        assertThat(status).endsWith("{isActive:true,problem:null}");
    }

    @Test
    void a_host_without_ports_dials_only_urls() {
        open(null, dialOnly());
        List<String> status = call("sync.observe");
        String both = "{'connect': {'tcpServers': ['till:1'], 'websocketUrls': ['wss://a.test']}}";
        call("transports.set", both);
        assertThat(call("sync.start")).containsExactly("sdk/unsupported");
        assertThat(device.dials).isEmpty();

        call("transports.set", "{}");
        assertThat(send("sync.start", "{}")).as("nothing waits").isEqualTo(OK);
        call("transports.set", both);
        assertThat(device.dials).containsOnly("wss://a.test/_ditto");
        assertThat(status.getLast()).contains("isActive:true", "cannot use TCP");
    }

    @Test
    void a_logout_stops_sync() {
        open(SERVER, ports);
        call("transports.set", BOTH_PORTS);
        call("auth.handler");
        call("auth.login", LOGIN);
        call("sync.start");
        List<String> status = call("sync.observe");
        assertThat(device.savedLogins).isNotNull();

        assertThat(call("auth.logout")).isEqualTo(OK);
        assertThat(status).containsExactly("{isActive:true,problem:null}", "{isActive:false,problem:null}");
        assertThat(ports.open).isEmpty();
        assertThat(call("auth.status")).containsExactly("{isAuthenticated:false,userID:null}");
        assertThat(call("sync.start")).isEqualTo(OK);

        call("auth.logout", "{'removesHandlers': true}");
        assertThat(call("sync.start")).containsExactly("authentication/expiration-handler-missing");
    }

    @Test
    void a_login_begins_after_an_earlier_logout() {
        open(SERVER, ports);
        send("auth.logout", "{}");
        call("auth.login", LOGIN);

        assertThat(call("auth.status")).containsExactly("{isAuthenticated:true,userID:ann}");
    }

    @Test
    void the_renewal_of_a_user_who_is_no_longer_logged_in_is_discarded() {
        open(SERVER, ports);

        assertThat(call("auth.login", "{'provider': 'staff', 'token': 'ann', 'renews': 'ann'}")
                        .getFirst())
                .contains("the user has changed");
    }

    @Test
    void closing_overtakes_a_queued_start() {
        SyncLifecycle lifecycle = open(null, ports);
        call("transports.set", BOTH_PORTS);
        call("sync.start");
        send("sync.reconnect", "{}");
        send("transports.set", BOTH_PORTS);
        send("sync.start", "{}");

        lifecycle.close(failure -> assertThat(failure).isNull());
        assertThat(lifecycle.isActive()).isFalse();
        device.dials.clear();
        call("sync.start");
        assertThat(ports.open).isEmpty();
        assertThat(device.dials).isEmpty();
    }

    @Test
    void closing_during_a_start_leaves_nothing_open() {
        SyncLifecycle lifecycle = open(null, ports);
        call("transports.set", BOTH_PORTS);
        send("sync.start", "{}");
        lifecycle.close(failure -> assertThat(failure).isNull());

        assertThat(call("sync.isActive")).containsExactly("false");
        assertThat(ports.open).isEmpty();
    }

    @Test
    void only_a_less_restrictive_power_state_reconnects() {
        open(null, ports);
        call("device.setPowerState", "{'state': 'Suspended'}");
        assertThat(isInBackground()).isTrue();
        assertThat(ports.reconnects).isZero();

        call("device.setPowerState", "{'state': 'Foreground'}");
        assertThat(isInBackground()).isFalse();
        assertThat(ports.reconnects).isOne();
    }

    @Test
    void an_application_that_configures_the_power_profile_keeps_it() {
        device = new VirtualDevice(Value.Struct.EMPTY.with("POWER_PROFILE", Value.of("FOREGROUND")));
        open(null, ports);

        assertThat(call("device.setPowerState", "{'state': 'Background'}")).isEqualTo(OK);
        assertThat(isInBackground()).isFalse();
    }

    private boolean isInBackground() {
        return device.engine.database().parameters().current().isInBackground();
    }

    @Test
    void a_watch_learns_of_the_expiry_of_a_login_when_it_happens() {
        open(SERVER, ports);
        List<String> status = call("auth.observe");
        call("auth.login", LOGIN);

        device.advance(VirtualDevice.LOGIN_MS - SETTLE_MS - 1);
        assertThat(status).endsWith("{isAuthenticated:true,userID:ann}");
        device.advance(2);
        assertThat(status).hasSize(3).endsWith("{isAuthenticated:false,userID:null}");
    }

    @Test
    void a_watch_notices_a_sleep_or_a_changed_clock_at_the_next_call_or_timer() {
        open(SERVER, ports);
        call("auth.login", LOGIN);
        List<String> status = call("auth.observe");

        device.wallOffsetMs += VirtualDevice.LOGIN_MS;
        send("sync.isActive", "{}");
        device.advance(0);
        assertThat(status).endsWith("{isAuthenticated:false,userID:null}");

        device.wallOffsetMs -= VirtualDevice.LOGIN_MS;
        device.engine.env().timers().after(1, () -> {});
        device.advance(1);
        assertThat(status).endsWith("{isAuthenticated:true,userID:ann}");
    }

    @Test
    void reading_the_status_after_a_sleep_notifies_the_watches() {
        open(SERVER, ports);
        call("auth.login", LOGIN);
        LoginStatus status = device.engine.newLoginStatus(SERVER);
        List<Optional<String>> users = new ArrayList<>();
        status.user().watch(users::add);
        device.advance(0);

        device.wallOffsetMs += VirtualDevice.LOGIN_MS;
        assertThat(status.read()).isEmpty();
        device.advance(0);
        assertThat(users).containsExactly(Optional.of("ann"), Optional.empty());
    }

    @Test
    void an_idle_device_checks_a_watched_login_at_a_low_rate() {
        open(SERVER, ports);
        call("auth.login", LOGIN);
        List<String> status = call("auth.observe");

        device.wallOffsetMs += VirtualDevice.LOGIN_MS;
        device.advance(5_000);
        assertThat(status).endsWith("{isAuthenticated:false,userID:null}");

        call("device.setPowerState", "{'state': 'Background'}");
        device.advance(5_000);
        device.wallOffsetMs -= VirtualDevice.LOGIN_MS;
        device.advance(60_000);
        assertThat(status).endsWith("{isAuthenticated:true,userID:ann}");

        VirtualDevice unwatched = new VirtualDevice(Value.Struct.EMPTY);
        unwatched.advance(device.monotonicMs());
        assertThat(wakeUpsInTenMinutes(device)).isLessThanOrEqualTo(wakeUpsInTenMinutes(unwatched) + 11);
    }

    @Test
    void watches_do_not_wake_an_idle_device_without_a_login() {
        open(SERVER, ports);
        List.of("auth.observe", "sync.observe", "transports.observe").forEach(this::call);
        device.advance(10_000); // the first opening records that the store has a server
        VirtualDevice unwatched = new VirtualDevice(Value.Struct.EMPTY);
        unwatched.advance(device.monotonicMs());

        assertThat(wakeUpsInTenMinutes(device)).isEqualTo(wakeUpsInTenMinutes(unwatched));
    }

    private static long wakeUpsInTenMinutes(VirtualDevice idle) {
        long before = idle.wakeUps();
        idle.advance(600_000);
        return idle.wakeUps() - before;
    }
}
