package io.ibid.simulation.intent;

import static io.ibid.simulation.intent.OrderValues.print;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.intent.StatementPeer.OrderTransaction;
import io.ibid.simulation.intent.StatementPeer.StatementReply;
import io.ibid.simulation.intent.StatementPeer.WriteReceipt;
import io.ibid.simulation.oracle.Violation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** An app's access to one order during one transaction. It checks the order before and after a write, and the warnings. */
final class OrderScreen {
    private static final String SPLIT_REMEDY = "ibid schema set";

    /** The fields that a server without the schema writes with another type. */
    private static final List<String> SPLITTABLE = List.of("guests", "position");

    private final String user;
    private final OrderApp app;
    private final boolean isLoggedOut;
    private final OrderHistory history;
    private final OrderTransaction transaction;
    private final List<Intent> received;

    /** The order with all its declared values when the transaction began. It is empty if there was none. */
    final Value.Struct stored;

    /** The edits that a hidden husk holds. It is empty if there is no such husk. */
    final Value.Struct husk;

    /** What a server without the schema would show of {@link #stored}. */
    private final Value.Struct undeclared;

    OrderScreen(String user, OrderApp app, boolean isLoggedOut, OrderHistory history, OrderTransaction transaction) {
        this.isLoggedOut = isLoggedOut;
        this.user = user;
        this.app = app;
        this.history = history;
        this.transaction = transaction;
        received = history.receivedBy(transaction);
        stored = row(select(OrderApp.WHOLE));
        undeclared = row(select(OrderApp.UNDECLARED));
        husk = stored.isEmpty() ? readHusk() : Value.Struct.EMPTY;
        check(received, stored, /* isFinal= */ false);
    }

    /** Checks an order. A deleted one must be gone, and its husk must hold the edits that the deletion has not seen. */
    void check(List<Intent> intents, Value.Struct order, boolean isFinal) {
        if (IntentOracle.exists(intents)) {
            IntentOracle.check(intents, order, isFinal);
            Value notes = row(succeed(OrderApp.UNDECLARED, "SELECT siblings(note) AS notes FROM orders" + where()))
                    .get("notes");
            IntentOracle.checkSiblings(intents, "note", OrderValues.siblingValues(notes));
        } else if (order.isEmpty()) {
            IntentOracle.check(intents, readHusk(), isFinal);
        } else {
            throw new Violation("deletion", user + " sees " + print(order) + " of a deleted order");
        }
    }

    private Value.Struct readHusk() {
        return row(succeed(OrderApp.WHOLE, "/*+ {\"#husks\": true} */ SELECT * FROM orders" + where()));
    }

    /** Returns the order or its husk, on which all peers must agree. */
    Value.Struct orderOrHusk() {
        return stored.isEmpty() ? husk : stored;
    }

    /** Returns each value of the order by its path, and the siblings of those that are in conflict. */
    Map<String, String> valuesAndSiblings() {
        Map<String, String> all = new TreeMap<>();
        OrderValues.byPath(stored).forEach((path, value) -> all.put(path, print(value)));
        String query = "SELECT conflicts(o) AS conflicts FROM orders o" + where();
        for (Value.Struct conflict :
                OrderValues.elements(row(succeed(OrderApp.WHOLE, query)).get("conflicts"))) {
            all.put(
                    "siblings of " + print(conflict.get("path")),
                    OrderValues.siblingValues(conflict.get("values")).toString());
        }
        return all;
    }

    boolean hasReceivedAll() {
        return received.size() == history.all().size();
    }

    Intent newIntent() {
        return new Intent(new LinkedHashSet<>(received));
    }

    /** Whether the field exists, and shows the same with and without a schema. */
    boolean isUndivided(String field) {
        return stored.indexOf(field) >= 0 && !isSplit(field);
    }

    /** Whether a field is stored as a counter, and no longer as the plain number that a server has inserted. */
    boolean isCounter(String field) {
        String query = "SELECT siblings(" + field + ")[0].type AS type FROM orders" + where();
        return row(transaction.run("", query, "{}")).get("type").equals(Value.of("COUNTER"));
    }

    private boolean isSplit(String field) {
        return !stored.get(field).equals(undeclared.get(field));
    }

    /** Returns the order as the app shows it. An app that shows another value than the server must warn. */
    Value.Struct read() {
        StatementReply reply = select(app);
        Value.Struct order = row(reply);
        if (app == OrderApp.INLINE && isSplit("guests")) {
            throw new Violation(
                    "counter",
                    "guests is " + print(stored.get("guests")) + ", but without a declaration "
                            + print(undeclared.get("guests")));
        }
        if (app == OrderApp.OLD || app == OrderApp.NEW) {
            SPLITTABLE.stream()
                    .filter(this::isSplit)
                    .forEach(field -> requireWarning("split read", reply, field, SPLIT_REMEDY));
            if (!order.get("guests").equals(stored.get("guests"))
                    || !OrderValues.lineIds(order).equals(OrderValues.lineIds(stored))) {
                throw new Violation("screen", user + " sees " + print(order) + " of " + print(stored));
            }
        }
        return order;
    }

    /**
     * Runs a statement, which must have the intended effect at once. After a logout, it must fail instead.
     *
     * @param mayBeRejected whether it may instead change nothing, and name the directive that shows hidden values
     */
    StatementReply write(Intent intent, String statement, Map<String, Value> arguments, boolean mayBeRejected) {
        String json = print(Value.Struct.of(arguments));
        StatementReply reply = transaction.run(app.schema(), statement, json);
        WriteReceipt receipt = transaction.receipt();
        history.transcript.add("%s %s, after %s: %s %s"
                .formatted(
                        receipt == null ? "-" : history.all().size(),
                        user,
                        history.numbers(received),
                        statement.replace(app.collection(), "orders"),
                        arguments.isEmpty() ? "" : json));
        reply.warnings().forEach(warning -> history.transcript.add("    warning: " + warning));
        List<Intent> effective = new ArrayList<>(received);
        String error = reply.error();
        List<Intent> meant =
                intent.isCreation && !husk.isEmpty() ? List.of(discardHusk(intent), intent) : List.of(intent);
        if (isLoggedOut && receipt != null) {
            throw new Violation("logout", user + " writes after a logout");
        } else if (error == null) {
            effective.addAll(meant);
        } else if ((isLoggedOut && error.startsWith("PERMISSION_DENIED"))
                || (mayBeRejected && namesHiddenValues(error))) {
            history.transcript.add("    error: " + error);
        } else {
            throw new Violation("statement", error);
        }
        if (error == null && receipt != null) {
            meant.forEach(part -> history.add(part, receipt));
        }
        Value.Struct after = row(select(OrderApp.WHOLE));
        check(effective, after, /* isFinal= */ false);
        if (error == null && !after.isEmpty() && !app.restartsCounters()) {
            checkSplitWarnings(reply, after);
        }
        return reply;
    }

    private static boolean namesHiddenValues(String error) {
        return error.startsWith("QUERY_EVALUATION")
                && (error.contains("rows") || error.contains("position.floor"))
                && error.contains("#undeclared");
    }

    /** A user who creates an order again wants nothing of the deleted one. Returns that part of the creation. */
    private Intent discardHusk(Intent creation) {
        Intent deletion = newIntent();
        deletion.removed.add(Intent.ORDER);
        creation.seen.add(deletion);
        return deletion;
    }

    /** A write must warn if it hides a value from the other side, and must not name a split where there is none. */
    private void checkSplitWarnings(StatementReply reply, Value.Struct after) {
        Value.Struct undeclaredAfter = row(select(OrderApp.UNDECLARED));
        boolean hasSplit = false;
        for (String field : SPLITTABLE) {
            boolean isSplitAfter = !after.get(field).equals(undeclaredAfter.get(field));
            hasSplit |= isSplitAfter || isSplit(field);
            if (isSplitAfter ? isUndivided(field) : isSplit(field)) {
                requireWarning("split write", reply, field, SPLIT_REMEDY);
            }
        }
        if (!hasSplit && reply.warnings().stream().anyMatch(warning -> warning.contains(SPLIT_REMEDY))) {
            throw new Violation("false warning", user + " is warned, although both sides show the same");
        }
    }

    /** Requires one warning that contains all these words. */
    void requireWarning(String invariant, StatementReply reply, String... words) {
        if (reply.warnings().stream().noneMatch(warning -> Stream.of(words).allMatch(warning::contains))) {
            throw new Violation(
                    invariant, user + " gets no warning with " + List.of(words) + ", but " + reply.warnings());
        }
    }

    /** Requires that a save fails, because the user sees no order. */
    void requireNoDocument(String save, Map<String, Value> arguments) {
        String error = transaction
                .run(app.schema(), save, print(Value.Struct.of(arguments)))
                .error();
        if (error == null || !error.contains("found no document")) {
            throw new Violation("save", user + " saves without an order, and gets the error " + error);
        }
    }

    void evict() {
        history.transcript.add("- " + user + " evicts the order");
        succeed(app, "EVICT FROM orders" + where());
    }

    String where() {
        return " WHERE _id = '" + OrderHistory.ID + "'";
    }

    private StatementReply select(OrderApp reader) {
        return succeed(reader, "SELECT * FROM " + reader.collection() + where());
    }

    private StatementReply succeed(OrderApp caller, String statement) {
        StatementReply reply = transaction.run(caller.schema(), statement, "{}");
        if (reply.error() != null) {
            throw new Violation("statement", statement + ": " + reply.error());
        }
        return reply;
    }

    private static Value.Struct row(StatementReply reply) {
        return (Value.Struct) Json.parse(reply.row());
    }
}
