package io.ibid.bench.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.bench.ChildJvm;
import io.ibid.bench.Heap;
import io.ibid.bench.links.LoginWebhook;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.tls.TlsChoice;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A server in a process of its own, so that its memory and its open files are apart from the devices'. It has one order
 * for each of {@link #STORES} stores. It prints its port, responds to each {@link Gauge} on stdin with a number, and
 * ends with its stdin. Confined to one thread.
 */
final class ServerProcess implements AutoCloseable {
    static final int STORES = 100;
    static final long HEAP_BYTES = 1L << 30;

    /** Otherwise each login waits 40 ms for the webhook's second packet. */
    private static final String WEBHOOK_NO_DELAY = "-Dsun.net.httpserver.nodelay=true";

    enum Gauge {
        /** Live objects, which include the stacks of virtual threads, and direct buffers. */
        LIVE_BYTES,
        CONNECTED_DEVICES
    }

    private final ChildJvm jvm;
    private final int port;
    private final boolean hasTls;
    private final Filter filter;

    ServerProcess(Path folder, boolean hasTls, Filter filter) throws IOException {
        this.filter = filter;
        this.hasTls = hasTls;

        Stream<String> objectLayout = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.endsWith("UseCompactObjectHeaders"));
        List<String> options = Stream.concat(
                        objectLayout, Stream.of("-Xms" + HEAP_BYTES, "-Xmx" + HEAP_BYTES, WEBHOOK_NO_DELAY))
                .toList();
        jvm = new ChildJvm(ServerProcess.class, options, folder, hasTls);
        port = Integer.parseInt(jvm.readLine());
    }

    HttpConnection connect() throws IOException {
        return new HttpConnection(port, hasTls ? HttpConnection.Kind.TLS_CHANNEL : HttpConnection.Kind.CHANNEL);
    }

    String url() {
        return (hasTls ? "https://" : "http://") + BenchServer.HOST + ":" + port;
    }

    /** Returns how the devices of this server select their orders. */
    Filter filter() {
        return filter;
    }

    long read(Gauge gauge) {
        return Long.parseLong(jvm.call(gauge.name()));
    }

    Duration processorTime() {
        return jvm.processorTime();
    }

    @Override
    public void close() {
        jvm.close();
    }

    /** Runs the server process. */
    public static void main(String[] arguments) throws IOException {
        PrintStream out = new PrintStream(System.out, true, UTF_8);
        System.setOut(System.err); // a log may go there
        Path folder = Path.of(arguments[0]);
        TlsChoice tls = Boolean.parseBoolean(arguments[1])
                ? new TlsChoice.FromOwnAuthority(List.of())
                : new TlsChoice.LoopbackOnly();
        try (LoginWebhook webhook = new LoginWebhook(Duration.ofDays(1));
                BenchServer server = new BenchServer(folder, tls, webhook.provider())) {
            if (server.count("orders") == 0) { // not after a restart
                server.database()
                        .execute(
                                "CREATE INDEX by_user ON staff (_id.user)", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                        .close();
                server.insertOrders(IntStream.range(0, STORES)
                        .mapToObj(store -> Value.Struct.builder()
                                .put(
                                        "_id",
                                        Value.Struct.builder()
                                                .put("store", Value.of(store))
                                                .build())
                                .put("store", Value.of(store))
                                .build())
                        .toList());
            }
            server.database().sync().start(List.of(), List.of());
            out.println(server.port());
            new BufferedReader(new InputStreamReader(System.in, UTF_8))
                    .lines()
                    .forEach(line -> out.println(measure(Gauge.valueOf(line), server)));
        }
    }

    private static long measure(Gauge gauge, BenchServer server) {
        return switch (gauge) {
            // Several collections in a row could outlast the keepalive timeout.
            case LIVE_BYTES ->
                Heap.afterOneCollection().bytes()
                        + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                                .sum();
            case CONNECTED_DEVICES -> server.count("system:sync_peers WHERE status = 'Connected'");
        };
    }
}
