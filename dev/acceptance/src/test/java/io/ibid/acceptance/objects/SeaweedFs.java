package io.ibid.acceptance.objects;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import io.ibid.cluster.objects.store.S3Bucket;
import io.ibid.cluster.objects.store.S3Credentials;
import io.ibid.cluster.objects.store.S3Store;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A real S3 server on loopback, with one bucket and one user. */
public final class SeaweedFs implements AutoCloseable {
    static final String BUCKET = "ibid";
    static final String REGION = "us-east-1";
    public static final String ACCESS_KEY = "tester";
    public static final String SECRET_KEY = "a-secret-of-the-tests";

    private static final int START_ATTEMPTS = 3;

    private final Process process;
    private final List<Integer> ports;
    private final String endpoint;

    /** @param ports S3's comes first */
    private SeaweedFs(Process process, List<Integer> ports) {
        this.process = process;
        this.ports = ports;
        this.endpoint = "http://127.0.0.1:" + ports.getFirst();
    }

    /** Tries again if the server exits, because another process may take one of its ports first. */
    public static SeaweedFs start(Path folder) throws IOException, InterruptedException {
        Path weed = Programs.require("weed");
        for (int attempt = 1; ; attempt++) {
            Path home = Files.createDirectories(folder.resolve("seaweedfs-" + attempt));
            SeaweedFs server = launch(weed, home);
            try {
                server.awaitWritableBucket();
                return server;
            } catch (RuntimeException e) {
                boolean hasExited = !server.process.isAlive();
                server.close();
                if (!hasExited || attempt == START_ATTEMPTS) {
                    throw new AssertionError("SeaweedFS did not start:\n" + Files.readString(home.resolve("log")), e);
                }
            }
        }
    }

    private static SeaweedFs launch(Path weed, Path home) throws IOException {
        Path users = Files.writeString(home.resolve("users.json"), """
                {"identities": [{"name": "tester", "actions": ["Admin", "Read", "Write", "List"],
                                 "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(ACCESS_KEY, SECRET_KEY));
        List<String> command = new ArrayList<>(List.of(
                weed.toString(),
                "-logtostderr",
                "server",
                "-dir=" + home,
                "-ip=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=32",
                "-volume.minFreeSpace=10MiB",
                "-s3",
                "-s3.config=" + users,
                "-s3.port.iceberg=0"));
        List<Integer> ports = freePorts(8);
        Iterator<Integer> unused = ports.iterator();
        for (String part : List.of("s3", "master", "volume", "filer")) {
            command.add("-" + part + ".port=" + unused.next());
            command.add("-" + part + ".port.grpc=" + unused.next());
        }
        Process process = Command.of(command)
                .in(home)
                .withoutVariables()
                .with("HOME", home)
                .outputTo(home.resolve("log"))
                .start();
        return new SeaweedFs(process, ports);
    }

    /** Returns ports below the system's ephemeral range, and below those of the tests' brokers. */
    private static List<Integer> freePorts(int count) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        Set<Integer> ports = new LinkedHashSet<>();
        while (ports.size() < count) {
            try (ServerSocket socket =
                    new ServerSocket(ThreadLocalRandom.current().nextInt(5_000, 10_000), 1, loopback)) {
                ports.add(socket.getLocalPort());
            } catch (BindException taken) {
                // The port is in use, so the loop tries another.
            }
        }
        return new ArrayList<>(ports);
    }

    /** Returns a client for what the store does not do, such as setting up a bucket. */
    static Client administrator() {
        return Client.s3()
                .region(REGION)
                .accessKey(ACCESS_KEY)
                .secretKey(SECRET_KEY)
                .retryMaxAttempts(1)
                .readTimeout(30, TimeUnit.SECONDS)
                .build();
    }

    private void awaitWritableBucket() throws InterruptedException {
        Client s3 = administrator();
        Wait.explained(() -> "waited for a writable bucket")
                .everyMs(200)
                .untilValue(
                        () -> {
                            try (S3Store store = open("probe", SECRET_KEY)) {
                                s3.url(endpoint + "/" + BUCKET)
                                        .method(HttpMethod.PUT)
                                        .requestBody("")
                                        .response();
                                store.put("probe", new byte[64 << 10]);
                                return "";
                            } catch (RuntimeException starting) {
                                if (!process.isAlive()) {
                                    throw starting;
                                }
                                return starting.toString();
                            }
                        },
                        String::isEmpty);
    }

    String endpoint() {
        return endpoint;
    }

    /** The options with which {@code serve} uses the bucket. */
    public List<String> serveOptions() {
        return List.of(
                "--object-store=s3://" + BUCKET + "/cluster",
                "--s3-endpoint=" + endpoint,
                "--s3-region=" + REGION,
                "--s3-access-key=" + ACCESS_KEY,
                "--s3-secret-key=" + SECRET_KEY);
    }

    public S3Store open(String prefix, String secretKey) {
        return new S3Store(
                S3Bucket.of("s3://" + BUCKET + "/" + prefix, REGION, endpoint),
                S3Credentials.fixed(ACCESS_KEY, secretKey, null));
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        // SeaweedFS has a Unix socket for each port, always in this folder.
        String names = ports.stream().map(String::valueOf).collect(Collectors.joining(",", "seaweedfs-*-{", "}.sock"));
        try (DirectoryStream<Path> sockets = Files.newDirectoryStream(Path.of("/tmp"), names)) {
            for (Path socket : sockets) {
                Files.delete(socket);
            }
        }
    }
}
