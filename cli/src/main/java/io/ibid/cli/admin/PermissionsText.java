package io.ibid.cli.admin;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.util.List;
import java.util.StringJoiner;

/** Formats the response of {@code GET /api/v5/auth/permissions} for a terminal. */
final class PermissionsText {
    /** The length at which a set's values and a filled rule are cut. */
    private static final int LIST_CHARS = 300;

    private final StringJoiner lines = new StringJoiner(System.lineSeparator());

    private PermissionsText() {}

    static String of(Value.Struct report) {
        PermissionsText output = new PermissionsText();
        output.add("User " + Json.write(report.get("userID")));
        if (report.get("document") instanceof Value.Struct document) {
            output.add("Document " + Json.write(document.get("id")) + " in " + text(document, "collection")
                    + (isTrue(document, "exists") ? "" : ", which the server does not have"));
        }
        objects(report, "logins").forEach(output::addLogin);
        return output.lines.toString();
    }

    private void addLogin(Value.Struct login) {
        String provider = text(login, "provider");
        add("");
        add("Login" + (provider.isEmpty() ? "" : " by " + provider) + ": " + text(login, "state"));
        if (login.get("note") instanceof Value.Text(String note)) {
            add("  " + note);
        }
        for (Value.Struct device : objects(login, "devices")) {
            add("  " + text(device, "peerKey") + (isTrue(device, "isConnected") ? ", connected" : ", not connected")
                    + ", from " + text(device, "issuedAt") + " to " + text(device, "expiresAt"));
        }
        if (login.get("read") instanceof Value.Struct read && login.get("write") instanceof Value.Struct write) {
            add("");
            add("  Read:  " + verdict(read));
            add("  Write: " + verdict(write));
        }
        if (!objects(login, "sets").isEmpty()) {
            add("");
            objects(login, "sets").forEach(this::addSet);
        }
        add("");
        objects(login, "rules").forEach(this::addRule);
        if (objects(login, "rules").isEmpty()) {
            add("  No rules.");
        }
    }

    private static String verdict(Value.Struct verdict) {
        return (isTrue(verdict, "isAllowed") ? "yes. " : "no. ") + text(verdict, "reason");
    }

    private void addSet(Value.Struct set) {
        add("  Set " + text(set, "name") + ": " + text(set, "query"));
        if (set.get("values") instanceof Value.Array values) {
            long count = set.get("count") instanceof Value.Int(long all)
                    ? all
                    : values.elements().size();
            add("    " + Count.of(count, "value") + ": " + shortened(Json.write(values)));
        }
        if (isTrue(set, "isTruncated")) {
            add("    Truncated: the further values do not fit into a login, and give no access.");
        }
        if (set.get("skipped") instanceof Value.Int(long skipped) && skipped > 0) {
            add("    Skipped: " + Count.of(skipped, "value") + " that no id can hold.");
        }
        if (set.get("notes") instanceof Value.Array(List<Value> notes)) {
            notes.forEach(note -> add("    " + ((Value.Text) note).value()));
        }
    }

    private void addRule(Value.Struct rule) {
        String access = text(rule, "access").equals("read") ? "  Reads " : "  Writes ";
        if (!(rule.get("collection") instanceof Value.Text(String collection))) {
            add(access + "everything");
            return;
        }
        add(access + collection + ": " + shortened(text(rule, "rule")));
        if (rule.get("filled") instanceof Value.Text(String filled) && !filled.equals(text(rule, "rule"))) {
            add("    " + shortened(filled));
        }
    }

    /** Adds a line. Users choose their ids and the values of sets, so every line is escaped. */
    private void add(String line) {
        lines.add(Printable.line(line));
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= LIST_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, LIST_CHARS)) + "... (--format json prints more)";
    }

    private static List<Value.Struct> objects(Value.Struct object, String field) {
        return object.get(field) instanceof Value.Array(List<Value> elements)
                ? elements.stream().map(Value.Struct.class::cast).toList()
                : List.of();
    }

    private static String text(Value.Struct object, String field) {
        return object.get(field) instanceof Value.Text(String text) ? text : "";
    }

    private static boolean isTrue(Value.Struct object, String field) {
        return object.get(field).equals(Value.TRUE);
    }
}
