package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Folders;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.links.LoginWebhook;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * A catalogue reaches devices that may only read it: the first device, for which the server signs; a further one; and
 * one behind the first, which verifies. The reference is the same transfer to devices that may write, and so get no
 * signatures.
 */
record SignedBenchmark(String name, int documents) implements Benchmark {
    private static final String DATABASE = "wire";

    /** The cost per document. */
    private record Cost(double micros, double bytes) {}

    private record Round(Cost first, Cost further, Cost relayed) {}

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        List<Round> signed = new ArrayList<>();
        List<Round> plain = new ArrayList<>();
        for (int round = settings.warms() ? 0 : 1; round <= settings.rounds(); round++) {
            Path folder = Files.createTempDirectory(settings.folder(), "signed");
            try (LoginWebhook webhook = new LoginWebhook(Duration.ofHours(1));
                    OpenDatabase server = OpenDatabase.open(DatabaseOptions.server(folder, DATABASE));
                    Server http = Server.start(
                            server, new ServerOptions("127.0.0.1", 0).providers(List.of(webhook.provider())))) {
                server.sync().start(List.of(), List.of());
                Peers.fill(server, 0, documents);
                String url = "http://127.0.0.1:" + http.port();
                Round ofWriters = measure(url, "writer");
                Round ofReaders = measure(url, LoginWebhook.READER);
                if (round > 0) {
                    plain.add(ofWriters);
                    signed.add(ofReaders);
                }
            } finally {
                Folders.delete(folder);
            }
        }
        return List.of(
                line("", "us/doc", signed, plain, round -> round.first.micros),
                line("-again", "us/doc", signed, plain, round -> round.further.micros),
                line("-relayed", "us/doc", signed, plain, round -> round.relayed.micros),
                line("-bytes", "B/doc", signed, plain, round -> round.relayed.bytes));
    }

    private Measurement line(
            String suffix, String unit, List<Round> signed, List<Round> plain, ToDoubleFunction<Round> figure) {
        double reference =
                Rounds.median(plain.stream().mapToDouble(figure).sorted().toArray());
        List<Double> values = signed.stream().map(figure::applyAsDouble).toList();
        return Figure.of(name + suffix, "unsigned", values, reference, unit, Better.LOWER, null);
    }

    private Round measure(String url, String token) throws IOException, InterruptedException {
        try (OpenDatabase gateway = OpenDatabase.open(DatabaseOptions.peer(null, DATABASE))) {
            Cost first = backfill(gateway, url, token, url);
            return new Round(
                    first,
                    backfillNewDevice(url, token, url),
                    backfillNewDevice(url, token, gateway.sync().listening().getFirst()));
        }
    }

    private Cost backfillNewDevice(String url, String token, String sender) throws IOException, InterruptedException {
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, DATABASE))) {
            return backfill(device, url, token, sender);
        }
    }

    private Cost backfill(OpenDatabase device, String url, String token, String sender)
            throws IOException, InterruptedException {
        device.sync().logins().login(ServerAddress.parse(url), LoginWebhook.PROVIDER, token);
        device.subscribe("SELECT * FROM c", Value.Struct.EMPTY);
        device.sync().start(List.of("127.0.0.1:0"), List.of(sender));
        long nanos = Peers.await("the catalogue", () -> Peers.count(device) == documents);
        Peers.awaitQuiet(List.of(device));
        return new Cost(nanos / 1e3 / documents, (double) Peers.received(device) / documents);
    }
}
