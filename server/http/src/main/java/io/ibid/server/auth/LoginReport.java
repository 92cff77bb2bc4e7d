package io.ibid.server.auth;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.SetValues;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.diagnosis.Finding;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Describes one login for an operator: its sets, its rules, and the verdicts on the requested document. */
final class LoginReport {
    /** The length at which a verdict cuts the rule that it quotes. */
    private static final int QUOTED_RULE_CHARS = 200;

    /** The JSON of a set's values is cut after this length, which exceeds all that a credential holds. */
    private static final int LISTED_CHARS = 128 << 10;

    private static final int LISTED_HUSKS = 20;

    /** Whether a login gives the access that its rules describe. */
    enum State {
        VALID,
        /** No device is known to have this login, but a new one would be like it. */
        POSSIBLE,
        FAILING,
        EXPIRED,
        REVOKED;

        boolean givesAccess() {
            return this == VALID || this == POSSIBLE;
        }

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @param note whole sentences that explain the state; empty if it needs none */
    record Status(State state, String note) {}

    private final PermissionsRequest request;
    private final EvaluatedRights rights;
    private final Status status;
    private final Published snapshot;
    private final boolean isOlderDevice;

    /** @param isOlderDevice whether the login has only the values of its credential */
    LoginReport(
            PermissionsRequest request,
            Published snapshot,
            EvaluatedRights rights,
            Status status,
            boolean isOlderDevice) {
        this.snapshot = snapshot;
        this.isOlderDevice = isOlderDevice;
        this.request = request;
        this.rights = rights;
        this.status = rights instanceof EvaluatedRights.Failed failed ? withFailure(status, failed) : status;
    }

    private static Status withFailure(Status status, EvaluatedRights.Failed failed) {
        String note = "The server " + failed.cause() + ".";
        return status.state().givesAccess()
                ? new Status(State.FAILING, note)
                : new Status(status.state(), status.note() + " " + note);
    }

    /** Returns an element of the response's {@code logins}, without its {@code devices}. */
    Value.Struct toValue(String provider) {
        Value.Struct.Builder login = Value.Struct.builder()
                .put("provider", Value.of(provider))
                .put("state", Value.of(status.state().text()))
                .put("note", status.note().isEmpty() ? Value.MISSING : Value.of(status.note()))
                .put("sets", sets());
        List<Value> all = new ArrayList<>();
        for (String access : List.of("read", "write")) {
            List<Value.Struct> rules = rules(access);
            all.addAll(rules);
            if (request.id() != null) {
                login.put(access, verdict(access, rules));
            }
        }
        return login.put("rules", new Value.Array(all)).build();
    }

    private Value sets() {
        return rights instanceof EvaluatedRights.Filled filled
                ? new Value.Array(filled.sets().stream()
                        .map(set -> describe(set, Objects.requireNonNull(filled.evaluation())))
                        .toList())
                : rights.source().get("sets");
    }

    private Value describe(SetValues set, FilledSets evaluation) {
        List<Value> husks = evaluation.skippedHusks(set.name(), snapshot, LISTED_HUSKS).stream()
                .map(DocumentId::value)
                .toList();
        List<Value> notes = new ArrayList<>();
        for (Finding limit : PermissionsDiagnosis.limitsOf(set, request.user(), isOlderDevice)) {
            notes.add(Value.of(limit.message() + " " + limit.detail()));
        }
        husks.forEach(
                id -> notes.add(
                        Value.of(
                                "The set has skipped the husk " + Json.write(id) + " in " + set.collection()
                                        + ", which was deleted during a concurrent edit. Insert it again to restore the access, or delete it.")));
        return Value.Struct.builder()
                .put("name", Value.of(set.name()))
                .put("query", Value.of(set.query()))
                .put("values", firstValues(set))
                .put("count", Value.of(set.values().size()))
                .put("inCredential", Value.of(set.inCredential()))
                .put("isTruncated", Value.of(isTruncated(set)))
                .put("skipped", Value.of(set.skipped()))
                .put("husks", new Value.Array(husks))
                .put("notes", new Value.Array(notes))
                .build();
    }

    /** Returns whether some values give this login no access at all. */
    private boolean isTruncated(SetValues set) {
        return isOlderDevice ? set.isTruncated() : set.exceedsLimit();
    }

    private static Value firstValues(SetValues set) {
        List<Value> first = new ArrayList<>();
        long chars = 0;
        for (Iterator<Value> values = set.values().iterator(); values.hasNext() && chars < LISTED_CHARS; ) {
            first.add(values.next());
            chars += Json.write(first.getLast()).length() + 1;
        }
        return new Value.Array(first);
    }

    private List<Value.Struct> rules(String access) {
        if (rights.source().get(access) instanceof Value.Struct half
                && half.get("everything").equals(Value.TRUE)) {
            return List.of(Value.Struct.builder()
                    .put("access", Value.of(access))
                    .put("rule", Value.of("everything"))
                    .put(
                            "holds",
                            request.id() != null && rights instanceof EvaluatedRights.Filled
                                    ? Value.TRUE
                                    : Value.MISSING)
                    .build());
        }
        List<Value.Struct> rules = new ArrayList<>();
        Value.Struct byCollection = EvaluatedRights.rulesOf(rights.source(), access);
        for (int i = 0; i < byCollection.size(); i++) {
            String collection = byCollection.name(i);
            if (request.collection() == null || collection.equals(request.collection())) {
                int count = texts(rights.source(), access, collection).size();
                IntStream.range(0, count).forEach(index -> rules.add(rule(access, collection, index)));
            }
        }
        return rules;
    }

    private Value.Struct rule(String access, String collection, int index) {
        Value.Struct.Builder rule = Value.Struct.builder()
                .put("access", Value.of(access))
                .put("collection", Value.of(collection))
                .put("rule", texts(rights.source(), access, collection).get(index));
        if (rights instanceof EvaluatedRights.Filled filled) {
            Permissions permissions = isOlderDevice ? filled.permissions() : filled.full();
            Rules compiled = access.equals("read") ? permissions.read() : permissions.write();
            DocumentId id = request.id();
            rule.put(
                            "filled",
                            texts(filled.permissions().toValue(), access, collection)
                                    .get(index))
                    .put("holds", id == null ? Value.MISSING : Value.of(compiled.holds(collection, index, id)));
        }
        return rule.build();
    }

    private static List<Value> texts(Value.Struct permissions, String access, String collection) {
        return ((Value.Array) EvaluatedRights.rulesOf(permissions, access).get(collection)).elements();
    }

    private Value verdict(String access, List<Value.Struct> rules) {
        Optional<Value.Struct> holding = rules.stream()
                .filter(rule -> rule.get("holds").equals(Value.TRUE))
                .findFirst();
        return Value.Struct.builder()
                .put("isAllowed", Value.of(holding.isPresent() && status.state().givesAccess()))
                .put("rule", holding.map(rule -> rule.get("rule")).orElse(Value.MISSING))
                .put("reason", Value.of(holding.map(this::whyCovered).orElseGet(() -> whyNotCovered(access, rules))))
                .build();
    }

    private String whyCovered(Value.Struct rule) {
        String text = ((Value.Text) rule.get("rule")).value();
        String quoted = text.codePointCount(0, text.length()) > QUOTED_RULE_CHARS
                ? text.substring(0, text.offsetByCodePoints(0, QUOTED_RULE_CHARS)) + "..."
                : text;
        String reason = rule.get("collection") instanceof Value.Missing
                ? "The permissions cover everything"
                : "The rule " + quoted + " holds";
        if (!status.state().givesAccess()) {
            return reason + ", but the login is " + status.state().text() + ".";
        }
        return reason
                + (isBeyondCredential(rule.get("access"))
                        ? ", but beyond the credential: the document syncs only through the server."
                        : ".");
    }

    private String whyNotCovered(String access, List<Value.Struct> rules) {
        if (!(rights instanceof EvaluatedRights.Filled filled)) {
            return "The server serves nothing to this login while one of its sets fails.";
        }
        if (rules.isEmpty()) {
            return "The login has no " + access + " rule for this collection.";
        }
        return "No " + access + " rule holds for this id."
                + hint(filled, this::isTruncated, "A truncated set may be the cause")
                + hint(
                        filled,
                        set -> !set.values().isEmpty() && set.values().getFirst() instanceof Value.Array,
                        "A set of arrays needs \"flatten\": true to match their elements");
    }

    private static String hint(EvaluatedRights.Filled filled, Predicate<SetValues> isSuspect, String suspicion) {
        String names =
                filled.sets().stream().filter(isSuspect).map(SetValues::name).collect(Collectors.joining(", "));
        return names.isEmpty() ? "" : " " + suspicion + ": " + names + ".";
    }

    private boolean isBeyondCredential(Value access) {
        String collection = Objects.requireNonNull(request.collection());
        DocumentId id = Objects.requireNonNull(request.id());
        return rights instanceof EvaluatedRights.Filled filled
                && !(access.equals(Value.of("read"))
                        ? filled.permissions().mayRead(collection, id)
                        : filled.permissions().mayWrite(collection, id));
    }
}
