package io.ibid.cli.admin;

import io.ibid.cli.client.StatementClient;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Printable;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;

/** The rows of {@code system:upstream}, as {@code status} and {@code doctor} show them. Only a regional server has any. */
record UpstreamStatus(List<Value.Struct> links) {
    static UpstreamStatus read(StatementClient client) {
        return new UpstreamStatus(ServerCollection.UPSTREAM.read(client).orElse(List.of()));
    }

    Value toValue() {
        return links.isEmpty() ? Value.MISSING : new Value.Array(List.copyOf(links));
    }

    void print(PrintWriter out) {
        for (Value.Struct link : links) {
            String role = link.get("is_cell").equals(Value.TRUE) ? "A cell of the centre " : "A regional server of ";
            String error = link.get("last_error") instanceof Value.Text failure ? " (" + text(failure) + ")" : "";
            out.println(role + text(link.get("_id")) + ": " + text(link.get("status")) + error);
        }
        printNames(out, "copies", "  It copies: %s");
        printNames(out, "keeps", "  It keeps: %s");
        printNames(
                out,
                "only_sends",
                "  It sends upstream without subscribing: %s. The scope SmallPeersOnly would keep them here.");
    }

    void printLeaks(PrintWriter out) {
        printNames(
                out,
                "leaks",
                "  warning: these collections leave the cell for its centre: %s. Run doctor for the remedy.");
    }

    /** All links carry the same collections. */
    private void printNames(PrintWriter out, String field, String line) {
        if (!links.isEmpty()
                && links.getFirst().get(field) instanceof Value.Array names
                && !names.elements().isEmpty()) {
            out.println(line.replace(
                    "%s", names.elements().stream().map(UpstreamStatus::text).collect(Collectors.joining(", "))));
        }
    }

    private static String text(Value value) {
        return value instanceof Value.Text(String text) ? Printable.line(text) : "";
    }
}
