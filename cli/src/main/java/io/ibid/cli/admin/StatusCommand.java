package io.ibid.cli.admin;

import static io.ibid.core.query.schema.DeclaredSchema.UNDECLARED;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.client.HttpStatementClient;
import io.ibid.cli.client.StatementClient;
import io.ibid.cli.mesh.Findings;
import io.ibid.cli.mesh.MeshDrawing;
import io.ibid.cli.mesh.MeshWatch;
import io.ibid.cli.options.DatabaseChoice;
import io.ibid.cli.options.FormatOption;
import io.ibid.cli.results.Table;
import io.ibid.cli.terminal.Console;
import io.ibid.core.store.Undelivered;
import io.ibid.core.value.Value;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.transfer.client.Names;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ./ibid status}: shows the collections, the remote peers and the subscriptions of a database. */
@Command(
        name = "status",
        description = {
            "Show a database's collections, remote peers and subscriptions, and what does not sync.",
            "It includes each peer's progress, the last error of each configured address, and a drawing of the mesh.",
            "In a cluster it also shows the servers, each database's leader, and the lag of its followers.",
            "With --data it shows what is stored, with --url what a running server or peer knows."
        },
        footerHeading = "%nExample:%n",
        footer = "  ./ibid status --url http://127.0.0.1:4080 --api-key KEY")
public final class StatusCommand implements Callable<Integer> {
    /** The number of degradations in the text output. {@code --format json} lists all of them. */
    private static final int SHOWN_DEGRADATIONS = 20;

    private static final int MESH_LINES = 60;

    @Mixin
    private DatabaseChoice database = new DatabaseChoice();

    @Option(
            names = "--watch",
            description =
                    "Show the mesh and the findings of doctor, and update them every second until q or Ctrl-C. Needs --url.")
    private boolean watch;

    @Mixin
    private FormatOption format = new FormatOption();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        ApiClient api = database.api();
        try (StatementClient client = api == null ? database.openExisting() : new HttpStatementClient(api)) {
            if (watch) {
                watch(client, api);
                return 0;
            }
            Value.Struct cluster = api == null ? null : clusterOf(api);
            if (cluster != null && !format.isJson()) {
                // Print the cluster first, because the statements below fail while the database has no leader.
                new ClusterStatus(cluster).print(spec.commandLine().getOut());
                spec.commandLine().getOut().flush();
            }
            Value.Struct.Builder status = Value.Struct.builder()
                    .put("collections", new Value.Array(collections(client)))
                    .put("peers", array(client.rows("SELECT * FROM system:sync_peers")))
                    .put("subscriptions", array(client.rows("SELECT * FROM system:sync_subscriptions")))
                    .put("degradations", array(client.rows("SELECT * FROM system:sync_degradations")))
                    .put("undelivered", array(undelivered(client)))
                    .put("unsyncedEvictions", array(client.rows("SELECT * FROM system:unsynced_evictions")));
            ServerCollection.UNDELIVERED_BY_DEVICE
                    .read(client)
                    .ifPresent(rows -> status.put("undeliveredByDevice", array(rows)));
            String count = "SELECT " + UNDECLARED + "COUNT(*) AS contents FROM system:missing_attachments";
            status.put("missingAttachments", field(client.rows(count).getFirst(), "contents"));
            List<Value.Struct> radios = client.rows("SELECT * FROM system:transports_info").stream()
                    .filter(row -> row.get("_id") instanceof Value.Text(String id) && RadioKind.isRadio(id))
                    .toList();
            status.put("radios", radios.isEmpty() ? Value.MISSING : array(radios));
            status.put("upstream", UpstreamStatus.read(client).toValue());
            Value.Struct mesh = api == null ? null : api.getIfAvailable("mesh");
            if (mesh != null) {
                status.put("mesh", mesh);
            }
            if (cluster != null) {
                status.put("cluster", cluster);
            }
            Value.Struct hold = api == null ? null : api.getIfAvailable(HoldCommand.PATH);
            if (hold != null && HoldCommand.isHeld(hold)) {
                status.put("loginHold", hold);
            }
            long diskBytes = database.diskBytes();
            if (diskBytes >= 0) {
                status.put("diskBytes", Value.of(diskBytes));
            }
            print(status.build(), spec.commandLine().getOut());
        }
        return 0;
    }

    /** Returns the cluster's status, or null for a single server, and for a key that may not see the cluster. */
    private static Value.@Nullable Struct clusterOf(ApiClient api) {
        Value.Struct cluster = api.getIfAvailable("cluster");
        return cluster != null && cluster.get("id") instanceof Value.Text ? cluster : null;
    }

    private void watch(StatementClient client, @Nullable ApiClient api) {
        if (api == null) {
            throw CommandFailure.usage("--watch needs a running server or peer; pass --url URL");
        }

        new MeshWatch(() -> new MeshWatch.State(api.call("GET", "mesh", null), Findings.read(client)))
                .run(
                        "The mesh of " + client.place(),
                        format.isJson(),
                        spec.commandLine().getOut(),
                        spec.commandLine().getErr());
    }

    private static List<Value> collections(StatementClient client) {
        List<Value> collections = new ArrayList<>();
        for (Value.Struct row : client.rows("SELECT * FROM system:collections")) {
            if (row.get("name") instanceof Value.Text name) {
                List<Value.Struct> counted =
                        client.rows("SELECT COUNT(*) AS documents FROM " + Names.quoted(name.value()));
                collections.add(Value.Struct.builder()
                        .put("name", name)
                        .put("documents", field(counted.getFirst(), "documents"))
                        .build());
            }
        }
        return collections;
    }

    private void print(Value.Struct status, PrintWriter out) {
        if (format.isJson()) {
            out.println(Printable.json(status));
            return;
        }
        if (status.get("loginHold") instanceof Value.Struct hold) {
            out.println(HoldCommand.describe(hold));
            out.println();
        }
        if (status.get("upstream") instanceof Value.Array links) {
            UpstreamStatus upstream = new UpstreamStatus(structs(links));
            upstream.print(out);
            upstream.printLeaks(out);
            out.println();
        }
        List<Value.Struct> peers = structs(status.get("peers"));
        print(out, "collection", structs(status.get("collections")), StatusCommand::collectionTable);
        print(out, "peer", peers.stream().filter(StatusCommand::isPeer).toList(), StatusCommand::peerTable);
        printConnections(out, peers);
        if (status.get("radios") instanceof Value.Array radios) {
            print(out, "radio", structs(radios), StatusCommand::radioTable);
        }
        print(out, "subscription", structs(status.get("subscriptions")), StatusCommand::subscriptionTable);
        printDegradations(out, structs(status.get("degradations")));
        printUndelivered(out, structs(status.get("undelivered")));
        if (status.get("undeliveredByDevice") instanceof Value.Array work) {
            printWorkOfDevices(out, structs(work));
        }
        printUnsyncedEvictions(out, structs(status.get("unsyncedEvictions")));
        if (status.get("missingAttachments") instanceof Value.Int(long missing) && missing > 0) {
            out.println(Count.of(missing, "attachment") + " whose content is not here (system:missing_attachments)");
            out.println();
        }
        if (status.get("mesh") instanceof Value.Struct mesh) {
            new MeshDrawing(mesh).lines(Console.columns(), MESH_LINES).forEach(out::println);
        }
        if (status.get("diskBytes") instanceof Value.Int bytes) {
            out.println(Count.bytes(bytes.value()) + " on disk");
        }
    }

    private static List<Value.Struct> structs(Value rows) {
        return ((Value.Array) rows)
                .elements().stream().map(Value.Struct.class::cast).toList();
    }

    /**
     * Returns whether a row of {@code system:sync_peers} is a peer. The other rows are addresses at which no peer has
     * responded.
     */
    private static boolean isPeer(Value.Struct row) {
        return !row.get("role").equals(Value.NULL);
    }

    /**
     * Prints addresses and errors. The table is not truncated to the terminal's width, since an error ends with its
     * remedy.
     */
    private static void printConnections(PrintWriter out, List<Value.Struct> peers) {
        Table table = new Table(List.of("address or peer", "status", "last error"));
        for (Value.Struct row : peers) {
            Value error = row.get("last_error") instanceof Value.Text text ? text : Value.MISSING;
            if (row.get("address") instanceof Value.Text address) {
                table.add(List.of(address, row.get("status"), error));
            } else if (error instanceof Value.Text) {
                table.add(List.of(row.get("_id"), row.get("status"), error));
            }
        }
        if (!table.isEmpty()) {
            table.print(out, Integer.MAX_VALUE);
            out.println();
        }
    }

    private static List<Value.Struct> undelivered(StatementClient client) {
        return client.rows(
                "SELECT `collection`, kind, state, reason, user_id, COUNT(*) AS count, SUM(bytes) AS bytes FROM system:undelivered"
                        + " GROUP BY `collection`, kind, state, reason, user_id");
    }

    private static void printUndelivered(PrintWriter out, List<Value.Struct> rows) {
        if (rows.isEmpty()) {
            return;
        }
        out.println("Work that is not delivered yet (system:undelivered)");
        Table table = new Table(List.of("collection", "kind", "state", "reason", "user", "count", "size"));
        for (Value.Struct row : rows) {
            Value user = row.get("user_id") instanceof Value.Text id ? id : Value.MISSING;
            table.add(List.of(
                    row.get("collection"),
                    row.get("kind"),
                    row.get("state"),
                    row.get("reason"),
                    user,
                    row.get("count"),
                    bytes(row.get("bytes"))));
        }
        table.print(out, Console.columns());
        if (rows.stream().anyMatch(row -> row.get("reason").equals(Value.of(Undelivered.BLOB_TOO_BIG)))) {
            out.println(Undelivered.BLOB_TOO_BIG
                    + ": the server is a cluster without an object store. Restart its servers with --object-store.");
        }
        out.println();
    }

    private static void printWorkOfDevices(PrintWriter out, List<Value.Struct> rows) {
        if (rows.isEmpty()) {
            return;
        }
        out.println("Work that devices have not delivered (system:undelivered_by_device)");
        Table table = new Table(List.of("device", "user", "reason", "count", "oldest", "reported"));
        for (Value.Struct row : rows) {
            Value user = row.get("user_id") instanceof Value.Text id ? id : Value.MISSING;
            table.add(List.of(
                    row.get("device_name") instanceof Value.Text name ? name : row.get("peer"),
                    row.get("carried").equals(Value.TRUE) ? Value.of("(other devices)") : user,
                    row.get("reason"),
                    row.get("count"),
                    row.get("age_seconds") instanceof Value.Int(long seconds)
                            ? Value.of(DoctorCommand.span(seconds * 1_000))
                            : Value.MISSING,
                    row.get("reported_at")));
        }
        table.print(out, Console.columns());
        out.println();
    }

    private static void printUnsyncedEvictions(PrintWriter out, List<Value.Struct> rows) {
        if (rows.isEmpty()) {
            return;
        }
        out.println(
                "Evicted documents that are kept until a remote peer has their changes (system:unsynced_evictions)");
        Table table = new Table(List.of("collection", "documents", "size", "attachments"));
        rows.forEach(row ->
                table.add(List.of(row.get("_id"), row.get("documents"), bytes(row.get("bytes")), row.get("contents"))));
        table.print(out, Console.columns());
        out.println();
    }

    private static void printDegradations(PrintWriter out, List<Value.Struct> rows) {
        if (rows.isEmpty()) {
            return;
        }
        out.println(Count.of(rows.size(), "sync degradation") + " (system:sync_degradations)");
        Table table = new Table(List.of("collection", "document", "direction", "peer", "reason", "detail"));
        rows.stream()
                .limit(SHOWN_DEGRADATIONS)
                .forEach(row ->
                        table.add(Stream.of("collection", "document_id", "direction", "peerKey", "reason", "detail")
                                .map(row::get)
                                .map(value -> value.equals(Value.NULL) ? Value.MISSING : value)
                                .toList()));
        table.print(out, Integer.MAX_VALUE);
        if (rows.size() > SHOWN_DEGRADATIONS) {
            out.println("and " + Count.number(rows.size() - SHOWN_DEGRADATIONS) + " more; --format json lists all");
        }
        out.println();
    }

    private static void print(
            PrintWriter out, String noun, List<Value.Struct> rows, Function<List<Value.Struct>, Table> table) {
        out.println(Count.of(rows.size(), noun));
        if (!rows.isEmpty()) {
            table.apply(rows).print(out, Console.columns());
        }
        out.println();
    }

    private static Table collectionTable(List<Value.Struct> collections) {
        Table table = new Table(List.of("collection", "documents"));
        for (Value.Struct collection : collections) {
            table.add(List.of(collection.get("name"), collection.get("documents")));
        }
        return table;
    }

    private static Table peerTable(List<Value.Struct> peers) {
        Table table = new Table(List.of(
                "peer", "role", "status", "acked commit", "lag (commits)", "lag (documents)", "sent", "received"));
        for (Value.Struct peer : peers) {
            table.add(List.of(
                    peer.get("_id"),
                    peer.get("role"),
                    peer.get("status"),
                    peer.get("last_commit_acked"),
                    field(peer.get("lag"), "commits"),
                    field(peer.get("lag"), "documents"),
                    bytes(peer.get("sent")),
                    bytes(peer.get("received"))));
        }
        return table;
    }

    private static Table radioTable(List<Value.Struct> radios) {
        Table table = new Table(List.of("radio", "state", "peers heard", "strangers", "worst problem"));
        for (Value.Struct row : radios) {
            Value radio = row.get("value");
            List<Value> problems = ((Value.Array) field(radio, "problems")).elements();
            table.add(List.of(
                    row.get("_id"),
                    field(radio, "state"),
                    Value.of(structs(field(radio, "heard")).size()),
                    field(radio, "strangers"),
                    problems.isEmpty() ? Value.MISSING : problems.getFirst()));
        }
        return table;
    }

    private static Table subscriptionTable(List<Value.Struct> subscriptions) {
        Table table = new Table(List.of("state", "subscription", "arguments"));
        for (Value.Struct subscription : subscriptions) {
            Value arguments = subscription.get("args");
            boolean isPlain = arguments.equals(Value.Struct.EMPTY) || arguments.equals(Value.NULL);
            table.add(
                    List.of(subscription.get("state"), subscription.get("query"), isPlain ? Value.MISSING : arguments));
        }
        return table;
    }

    private static Value field(Value value, String name) {
        return value instanceof Value.Struct fields ? fields.get(name) : Value.MISSING;
    }

    private static Value bytes(Value value) {
        Value amount = field(value, "bytes") instanceof Value.Int inside ? inside : value;
        return amount instanceof Value.Int number ? Value.of(Count.bytes(number.value())) : value;
    }

    private static Value array(List<Value.Struct> rows) {
        return new Value.Array(List.copyOf(rows));
    }
}
