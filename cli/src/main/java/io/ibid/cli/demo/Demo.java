package io.ibid.cli.demo;

import io.ibid.cli.results.Table;
import io.ibid.cli.terminal.Console;
import io.ibid.cli.terminal.Installation;
import io.ibid.core.value.Value;
import io.ibid.server.ServerOptions;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The steps of the demo. A step fails with a message if its result is not the expected one. */
public final class Demo {
    private static final int BATCH = 500;
    private static final int LATENCY_EDITS = 200;
    private static final long STILL_MS = 60_000;
    private static final long AGREEMENT_MS = 120_000;

    private final Network network;
    private final PrintWriter out;

    private Demo(Network network, PrintWriter out) {
        this.network = network;
        this.out = out;
    }

    public static int peersMax() {
        return Network.peersMax();
    }

    /**
     * Runs the demo in a directory, which is deleted afterwards.
     *
     * @param stay called at the end while all processes still run; null to end them immediately
     */
    public static void run(Path directory, int peers, ServerOptions http, PrintWriter out, @Nullable Runnable stay) {
        out.println("Starting a server and " + peers + " small peers, each a process of its own …");
        out.flush();
        try (Network network = new Network(directory)) {
            // A demo that keeps running ends with Ctrl-C.
            Runtime.getRuntime().addShutdownHook(new Thread(network::close));
            network.start(peers, http);
            Demo demo = new Demo(network, out);
            demo.introduce();
            demo.spread();
            demo.measure();
            demo.conflict();
            if (stay != null) {
                demo.invite();
                stay.run();
            }
        }
    }

    private void introduce() {
        for (Cable cable : network.cables()) {
            out.println("  link  " + cable.name());
        }
        out.println();
    }

    private void spread() {
        List<Value> documents = Documents.read();
        Member ben = network.member("ben");
        out.println("Importing " + Count.of(documents.size(), "document")
                + " (browser compatibility data of MDN, CC0) at ben, who reaches the others only through anna:");
        out.flush();
        long slowestMs;
        try (Spreading spreading = new Spreading(network, out, documents.size())) {
            Thread importer = Thread.ofPlatform().start(() -> insert(ben, documents));
            slowestMs = Collections.max(spreading.await(STILL_MS).values());
            join(importer);
        }
        long bytes = network.cables().stream().mapToLong(Cable::bytes).sum();
        out.println("  " + Count.number(Count.rate(documents.size(), slowestMs))
                + " documents/s from the import to the last member, "
                + Count.bytes(bytes) + " on " + network.cables().size() + " links ("
                + Count.bytes(bytes / network.cables().size() / documents.size()) + " a document and link)");
        out.println();
        out.flush();
    }

    private static void insert(Member member, List<Value> documents) {
        for (int at = 0; at < documents.size(); at += BATCH) {
            List<Value> batch = documents.subList(at, Math.min(documents.size(), at + BATCH));
            member.execute(
                    "INSERT INTO features DOCUMENTS (:documents)",
                    Value.Struct.builder()
                            .put("documents", new Value.Array(batch))
                            .build());
        }
    }

    private void measure() {
        RoundTrips trips = RoundTrips.measure(network.member("ben"), network.member("carla"), LATENCY_EDITS);
        out.printf(
                "An edit from ben to carla (3 hops, durable at each): p50 %.1f ms, p99 %.1f ms over %d edits%n%n",
                trips.percentileMs(50), trips.percentileMs(99), trips.count());
    }

    private void conflict() {
        out.println("Cutting all links. Each peer now edits the same documents offline:");
        out.flush();
        network.cut();
        List<Conflict> conflicts = Conflict.all();
        for (Conflict conflict : conflicts) {
            for (Conflict.Edit edit : conflict.edits()) {
                network.member(edit.member()).execute(edit.statement(), conflict.arguments());
                out.printf("  %-7s %s%n", edit.member(), edit.statement().replace(":id", "'" + conflict.id() + "'"));
            }
        }
        network.reconnect();
        out.println();
        out.println("Links are back. Waiting for all peers to converge …");
        out.flush();
        Agreement.Reached reached = Agreement.await(network, conflicts, AGREEMENT_MS);
        out.println("The merged results:");
        Table outcomes = new Table(List.of("conflict", "outcome", "rule"));
        for (Conflict conflict : conflicts) {
            Value.Struct found = conflict.find(network.members().getFirst());
            outcomes.add(
                    List.of(Value.of(conflict.title()), Value.of(conflict.describe(found)), Value.of(conflict.rule())));
            if (!conflict.holds().test(found)) {
                throw CommandFailure.failure("\"" + conflict.title() + "\" became " + conflict.describe(found)
                        + ", but the rule is: " + conflict.rule());
            }
        }
        outcomes.print(out, Console.columns());
        out.println();
        Table agreement = new Table(List.of("member", "documents", "hash"));
        for (Member member : network.members()) {
            agreement.add(List.of(
                    Value.of(member.name()),
                    Value.of(member.count()),
                    Value.of(reached.hashes().getOrDefault(member.name(), ""))));
        }
        agreement.print(out, Console.columns());
        out.println("All agree, " + Count.duration(reached.afterMs()) + " after the links came back.");
        out.flush();
    }

    private void invite() {
        Member server = network.members().getFirst();
        Member ben = network.member("ben");
        Note.write(server, "Pizza");
        String access = " --api-key " + network.apiKey();
        out.println();
        out.println(
                "ready http=" + server.url() + " peer=" + server.peerAddress() + " database=" + DemoServer.DATABASE);
        for (Member member : network.members()) {
            out.printf("  %-8s %s%n", member.name(), member.url());
        }
        out.println("  API key  " + network.apiKey());
        String program = "  " + Installation.CURRENT.program();
        out.println("Try (Ctrl-C ends the demo):");
        out.println(program + " dql --url " + ben.url() + access
                + " \"UPDATE features SET name = 'hello' WHERE _id = 'css.properties.gap'\"");
        out.println(program + " dql --url " + server.url() + access
                + " \"SELECT _id, name FROM features WHERE _id = 'css.properties.gap'\"");
        out.println(program + " status --url " + server.url() + access);
        out.println();
        out.println("Open the console, cut a link and make a conflict of your own:");
        out.println("  " + server.url() + "/#key=" + network.apiKey());
        out.flush();
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandFailure.failure("interrupted");
        }
    }
}
