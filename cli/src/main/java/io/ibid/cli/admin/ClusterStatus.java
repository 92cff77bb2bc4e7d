package io.ibid.cli.admin;

import io.ibid.cli.results.Table;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;

/** Prints the response of {@code GET /api/v5/cluster}: the servers, and each database's leader and followers. */
public record ClusterStatus(Value.Struct cluster) {
    public void print(PrintWriter out) {
        Value.Struct kafka = (Value.Struct) cluster.get("kafka");
        List<Value.Struct> servers = rows(cluster, "servers");
        out.println(Count.of(servers.size(), "server") + " in the cluster " + text(cluster.get("id")) + ", on Kafka at "
                + text(kafka.get("brokers")));
        // The table is not truncated to the terminal's width, since an error ends with its remedy.
        serverTable(servers).print(out, Integer.MAX_VALUE);
        out.println();
        replicaTable(servers).print(out, Integer.MAX_VALUE);
        if (kafka.get("error") instanceof Value.Text error) {
            out.println("Kafka does not respond: " + text(error));
        }
        elements(cluster, "warnings").forEach(warning -> out.println("warning: " + text(warning)));
        out.println();
    }

    private static Table serverTable(List<Value.Struct> servers) {
        Table table = new Table(List.of("server", "name", "version", "leads", "error"));
        for (Value.Struct server : servers) {
            String leads =
                    elements(server, "leads").stream().map(ClusterStatus::text).collect(Collectors.joining(", "));
            table.add(List.of(
                    server.get("url"), server.get("name"), server.get("version"), Value.of(leads), error(server)));
        }
        return table;
    }

    private Table replicaTable(List<Value.Struct> servers) {
        Table table = new Table(List.of("database", "server", "role", "lag (records)", "error"));
        for (Value.Struct database : rows(cluster, "databases")) {
            for (Value.Struct replica : rows(database, "replicas")) {
                Value url = servers.stream()
                        .filter(server -> server.get("address").equals(replica.get("server")))
                        .map(server -> server.get("url"))
                        .findFirst()
                        .orElse(replica.get("server"));
                table.add(List.of(database.get("id"), url, replica.get("role"), replica.get("lag"), error(replica)));
            }
        }
        return table;
    }

    private static Value error(Value.Struct row) {
        return row.get("error") instanceof Value.Text error ? error : Value.MISSING;
    }

    private static List<Value.Struct> rows(Value.Struct parent, String name) {
        return elements(parent, name).stream().map(Value.Struct.class::cast).toList();
    }

    private static List<Value> elements(Value.Struct parent, String name) {
        return ((Value.Array) parent.get(name)).elements();
    }

    private static String text(Value value) {
        return Printable.line(((Value.Text) value).value());
    }
}
