package io.ibid.simulation.team;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Known;
import io.ibid.core.database.Database;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.Violation;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks M4: at rest, a device has the rights of the model, and it shows exactly what those let it read. */
final class HoldingsOracle {
    private final Checks checks;

    /** A device may keep what its user wrote without the right to read it, until it loses that right or its rules change. */
    private final Set<Authored> authored = new HashSet<>();

    private record Authored(SimulatedPeer device, String user, DocumentKey key) {}

    HoldingsOracle(Checks checks) {
        this.checks = checks;
    }

    void onWritten(SimulatedPeer device, String user, DocumentKey key) {
        authored.add(new Authored(device, user, key));
    }

    /** Call it when the writes have ended, and every user is about to lose jobs. Only a device that follows its sets notices that. */
    void endExemptions() {
        authored.removeIf(own -> !own.device().capabilities.followsSets()
                || rightsOf(own.device())
                        .mayRead(own.key().collection(), own.key().id()));
    }

    /** Returns the first difference between the device and the model, or null if there is none. */
    @Nullable
    Violation difference(Database server, TeamApp app, Grant login) {
        SimulatedPeer device = app.device();
        Permissions rights = rightsOf(device);
        try (Published truth = server.published();
                Published state =
                        Objects.requireNonNull(device.process()).database().published()) {
            MembershipModel model = new MembershipModel(truth, login.userId());
            for (DocumentKey key : TeamSchema.ALL) {
                Record held = state.record(key);
                String wrong = null;
                boolean mayRead = rights.mayRead(key.collection(), key.id());
                boolean isBounded = isBounded(device, model);
                if (differs(mayRead, model.mayRead(key, ClockRange.now(server)), isBounded)
                        || differs(
                                rights.mayWrite(key.collection(), key.id()),
                                model.mayWrite(key, login.issuedAtMs()),
                                isBounded)) {
                    wrong = "has other rights than the model for ";
                } else if (differs(
                        login.permissions().mayRead(key.collection(), key.id()), mayRead, model.isFlooded())) {
                    wrong = "has an outdated credential for ";
                } else if (mayRead
                        && app.subscriptions().selects(key, withRetainedCopy(truth.record(key), state))
                        && isBehind(held, truth.record(key))) {
                    wrong = "lacks the server's version of ";
                } else if (!mayRead && isShown(held) && !isExempt(device, login, key)) {
                    wrong = "still sees ";
                }
                if (wrong != null) {
                    return new Violation(
                            "M4", login.userId() + " on " + device.address() + " " + wrong + TeamSchema.name(key));
                }
            }
            return null;
        }
    }

    /** Counts the server's documents for a device that has no {@link #difference}. */
    void count(Database server, SimulatedPeer device, Grant login) {
        try (Published truth = server.published()) {
            for (DocumentKey key : TeamSchema.ALL) {
                if (isShown(truth.record(key))) {
                    String forbidden = isExempt(device, login, key) ? "M4 exempt as own" : "M4 forbidden";
                    checks.count(rightsOf(device).mayRead(key.collection(), key.id()) ? "M4 readable" : forbidden);
                    if (rightsOf(device).mayRead(key.collection(), key.id())
                            && !login.permissions().mayRead(key.collection(), key.id())) {
                        checks.count("documents beyond a credential");
                    }
                }
            }
        }
    }

    private static Permissions rightsOf(SimulatedPeer device) {
        return Objects.requireNonNull(device.process()).rights();
    }

    private boolean isExempt(SimulatedPeer device, Grant login, DocumentKey key) {
        return authored.contains(new Authored(device, login.userId(), key));
    }

    /** The credential of a device that has nothing else may be full. */
    static boolean isBounded(SimulatedPeer device, MembershipModel model) {
        return !device.capabilities.followsSets() && model.isFlooded();
    }

    private static boolean differs(boolean actual, boolean expected, boolean mayLack) {
        return actual != expected && (actual || !mayLack);
    }

    /** The user's undelivered edit of an evicted document may keep that document out of the subscriptions. */
    private static @Nullable Record withRetainedCopy(@Nullable Record truth, Published state) {
        Record copy = truth == null || state.record(truth.key()) != null
                ? null
                : state.retained().toMerge(truth.key());
        if (truth == null || copy == null) {
            return truth;
        }
        Document merged = copy.document();
        merged.merge(truth.document().extract(Known.NOTHING), 1);
        return Record.of(truth.key(), merged);
    }

    /** A device needs no tombstone of a document that it does not show. */
    private static boolean isBehind(@Nullable Record held, @Nullable Record truth) {
        return truth != null
                && (isShown(held) || isShown(truth))
                && (held == null || !truth.vv().isAtMost(held.vv()));
    }

    static boolean isShown(@Nullable Record record) {
        return record != null && record.isVisible(/* hideHusks= */ false);
    }
}
