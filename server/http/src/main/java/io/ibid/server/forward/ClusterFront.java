package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.MEMBER_TIMEOUT_MS;

import io.helidon.webserver.http.Handler;
import io.helidon.webserver.websocket.WsRouting;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.transport.Transport;
import io.ibid.peer.transport.http.Response;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.server.auth.ApiKey;
import io.ibid.server.database.Databases;
import io.ibid.server.http.HttpEndpoint;
import io.ibid.server.http.Limits;
import io.ibid.server.http.UpgradeGuard;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.sync.DeviceRouter;
import io.ibid.server.tls.ClusterTls;
import io.ibid.server.tls.TlsChoice;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The parts that a server has only in a cluster: the internal port for the other servers, and the forwarding of
 * requests and devices. Thread-safe.
 */
public final class ClusterFront implements Member, MeterBinder, AutoCloseable {
    private final Cluster cluster;
    private final ClusterDatabases databases;
    private final ClusterTls tls;
    private final MemberConnections connections;
    private final ForwardedHeaders headers;
    private final Leaders leaders;
    private final ForwardedArrivals arrivals;
    private final DeviceForwarding devices;
    private final LongAdder forwardedRequests = new LongAdder();
    private final Deque<Runnable> ports = new ConcurrentLinkedDeque<>();

    private volatile boolean isStopping;

    // The address and the URL are both set before the cluster learns of this server.
    private volatile String address = "";
    private volatile String url = "";

    /**
     * Creates the parts without opening a port.
     *
     * @param host the host of the port for clients
     */
    public ClusterFront(Cluster cluster, String host) {
        this.cluster = cluster;
        this.databases = new ClusterDatabases(cluster);
        this.tls = new ClusterTls(cluster.secret("internal TLS"));
        this.connections = new MemberConnections(cluster, tls);
        this.headers = new ForwardedHeaders(TlsChoice.isExposed(host));
        this.leaders = new Leaders(cluster, databases, this::address);
        this.arrivals = new ForwardedArrivals(databases);
        this.devices = new DeviceForwarding(databases, leaders, headers, connections);
    }

    public Cluster cluster() {
        return cluster;
    }

    public Databases databases() {
        return databases;
    }

    /** Returns the filter that forwards requests from the port for clients. */
    public Filter forwarding(Predicate<Exchange> isOperator) {
        return new Forwarding(
                databases, leaders, headers, connections, isOperator, () -> isStopping, forwardedRequests);
    }

    /** Ends the forwarded live queries, which would otherwise make a drain wait until its timeout. */
    public void endStreams() {
        isStopping = true;
    }

    public DeviceRouter devices() {
        return devices;
    }

    /** Returns the first filter of the internal port. */
    public Filter identification() {
        return ForwardedArrivals::identify;
    }

    /** Returns the filter that takes the place of {@link #forwarding} on the internal port. */
    public Filter forwardedRequests() {
        return arrivals;
    }

    public DeviceRouter forwardedDevices() {
        return arrivals;
    }

    /** Opens the port for the other servers. */
    public void open(PeerAddress listen, Limits limits, Handler requests, WsRouting.Builder sockets) {
        devices.addTunnelsTo(sockets);
        HttpEndpoint endpoint = HttpEndpoint.open(
                listen.host(), listen.port(), tls, limits, requests, sockets, UpgradeGuard.NONE, () -> 0);
        ports.push(endpoint::close);
        address = reachable(listen.host(), endpoint.port());
    }

    /** Joins the cluster, once the port for clients is open too. */
    public void join(String scheme, String host, int port) {
        url = scheme + "://" + reachable(host, port);
        cluster.join(this);
    }

    /** Returns an address that other servers can dial. A wildcard host is replaced with an address of this machine. */
    private static String reachable(String host, int port) {
        try {
            boolean isWildcard = InetAddress.getByName(host).isAnyLocalAddress();
            return new PeerAddress(
                            isWildcard
                                    ? ForwardedHeaders.address(MachineAddress.find(), port)
                                            .host()
                                    : host,
                            port)
                    .toString();
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.TRANSPORT_LISTEN_FAILED,
                    "cannot find the address of this machine (" + e.getMessage()
                            + "); give --http and --cluster-address a host that others can reach",
                    e);
        }
    }

    /** Opens the peer port of the main database, and returns its address. */
    public String listenForPeers(PeerAddress listen) {
        Transport.Listener listener = Transport.listenRaw(listen, devices::accept);
        ports.push(listener::close);
        return listener.address().toString();
    }

    public boolean isOperatorKey(String credential) {
        ApiKey key = cluster.operatorKey();
        return key != null && key.matches(credential);
    }

    /**
     * Sets the cluster's operator key to the one in this server's options. Without one, it generates a key if the
     * cluster has none. Returns the generated key, which is to be shown, or null.
     */
    public @Nullable String settleOperatorKey(@Nullable ApiKey given) {
        ApiKey current = cluster.operatorKey();
        if (given == null && current == null) {
            String generated = ApiKey.generate(new SecureRandom());
            return cluster.proposeOperatorKey(ApiKey.of(generated)) ? generated : null;
        }
        if (given != null && (current == null || !Arrays.equals(current.hash(), given.hash()))) {
            cluster.replaceOperatorKey(given);
        }
        return null;
    }

    /** Waits until the main database can be served, by this server or another. Returns false after the timeout. */
    public boolean awaitLeader(Duration timeout) throws InterruptedException {
        long endNs = System.nanoTime() + timeout.toNanos();
        LeaderWait wait = new LeaderWait();
        while (!hasLeader() && System.nanoTime() - endNs < 0) {
            wait.pause();
        }
        return hasLeader();
    }

    private boolean hasLeader() {
        String leader = cluster.leaderOf(databases.mainId());
        return leader != null && (!leader.equals(address) || databases.term(databases.mainId()) != null);
    }

    /**
     * Sends a request to all other servers in parallel, as {@link #get} does. A server that fails has null in place of
     * its JSON.
     */
    public Map<String, @Nullable Value> getFromOthers(String target) {
        Map<String, CompletableFuture<@Nullable Value>> pending = new TreeMap<>();
        for (String member : cluster.members()) {
            if (!member.equals(address)) {
                pending.put(
                        member,
                        CompletableFuture.supplyAsync(() -> jsonOrNull(member, target), Thread::startVirtualThread));
            }
        }
        Map<String, @Nullable Value> replies = new TreeMap<>();
        pending.forEach((member, reply) -> replies.put(member, reply.join()));
        return replies;
    }

    private @Nullable Value jsonOrNull(String member, String target) {
        try {
            Reply reply = get(member, target, Duration.ofMillis(MEMBER_TIMEOUT_MS.value()));
            return reply.status() == 200 ? Json.parse(reply.body().getBytes(StandardCharsets.UTF_8)) : null;
        } catch (IbidException reportedAsNull) {
            return null;
        }
    }

    @Override
    public Reply get(String member, String target, Duration timeout) {
        RequestHead head = new RequestHead("GET", target)
                .add("Host", ForwardedHeaders.NO_HOST)
                .add(ForwardedHeaders.CLIENT.defaultCase(), ForwardedHeaders.SERVER);
        try (MemberConnections.Lease lease = connections.lease(member, null)) {
            lease.connection()
                    .whileSilent(
                            Math.toIntExact(timeout.toMillis()),
                            () -> lease.connection().abort("no response within " + timeout.toMillis() + " ms"));
            InputStream in = lease.connection().in();
            lease.connection().send(head.bytes());
            Response response = Response.read(in);
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            response.readBody(in, body);
            if (response.keepsConnection()) {
                lease.recycle();
            }
            return new Reply(response.status(), body.toString(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE, "cannot reach the server " + member + ": " + e.getMessage(), e);
        }
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public String url() {
        return url;
    }

    @Override
    public void serve(OpenDatabase database, Barrier barrier) {
        databases.serve(database, barrier);
    }

    @Override
    public void release(String databaseId) {
        databases.release(databaseId);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        FunctionCounter.builder("ibid.cluster.forwarded.requests", forwardedRequests, LongAdder::sum)
                .description("Requests to which this server has passed on a leader's response.")
                .register(registry);
        Gauge.builder("ibid.cluster.forwarded.connections", connections, MemberConnections::leased)
                .description("Devices and running requests that this server forwards.")
                .register(registry);
    }

    @Override
    public void close() {
        connections.close();
        for (Runnable port = ports.poll(); port != null; port = ports.poll()) {
            port.run();
        }
    }

    /** Guesses the address under which other machines reach this one. */
    private static final class MachineAddress {
        private MachineAddress() {}

        /**
         * Returns the address of the machine's name. If that is a loopback address, as on Debian, it returns the first
         * address of an interface, preferring IPv4 to IPv6.
         */
        static InetAddress find() throws SocketException {
            List<InetAddress> candidates = new ArrayList<>();
            List<NetworkInterface> interfaces = NetworkInterface.networkInterfaces()
                    .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .toList();
            for (NetworkInterface network : interfaces) {
                if (network.isUp()) {
                    network.inetAddresses()
                            .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                            .forEach(candidates::add);
                }
            }
            InetAddress named = ofName();
            return candidates.stream()
                    .min(Comparator.comparing((InetAddress address) -> !address.equals(named))
                            .thenComparing(address -> !(address instanceof Inet4Address)))
                    .orElse(InetAddress.getLoopbackAddress());
        }

        private static @Nullable InetAddress ofName() {
            try {
                return InetAddress.getLocalHost();
            } catch (UnknownHostException nameHasNoAddress) {
                return null;
            }
        }
    }
}
