package io.ibid.postgres.undo;

import io.ibid.server.feed.ConnectorUndo.Objection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Decides whether some repairs would make the rows of a table what they were before the mistake. Pure. */
final class UndoSafety {
    private static final String BACKUP =
            "Recover the rows from PostgreSQL's own backup, and the connector delivers them.";

    enum Mode {
        WRITABLE,
        LOG,
        READ_ONLY
    }

    /**
     * What the options and the catalog say about a table.
     *
     * @param hasTriggers includes rules
     * @param lostColumns those to which an insert cannot give their old values
     * @param lostChildren the tables in which a deletion cascades to rows that the connector cannot follow
     * @param migration why the archived values may not fit the table any more, or null
     */
    record TableFacts(
            Mode mode,
            boolean hasTriggers,
            List<String> lostColumns,
            List<String> lostChildren,
            @Nullable String migration) {}

    /**
     * What some repairs ask of a table.
     *
     * @param forbiddenColumn a written column that devices may not write, or null
     */
    record RepairFacts(
            boolean inserts,
            boolean updates,
            @Nullable String forbiddenColumn,
            boolean followsWaitingDeletion,
            boolean refersToReusedKey) {}

    /**
     * What PostgreSQL has done with the repairs in a rehearsal.
     *
     * @param rejection describes one that it has rejected, or is null
     * @param alteredColumns those that have not got the archived values
     * @param changedTables those in which triggers have updated or deleted, and the connected ones that they have written
     * @param appendedTables the other tables into which triggers have inserted
     * @param appendedByDeletion the same for a deletion of the inserted rows. An audit trail records both
     */
    record TrialFacts(
            @Nullable String rejection,
            Set<String> alteredColumns,
            Set<String> changedTables,
            Set<String> appendedTables,
            Set<String> appendedByDeletion) {
        static final TrialFacts NONE = rejecting(null);

        static TrialFacts rejecting(@Nullable String rejection) {
            return new TrialFacts(rejection, Set.of(), Set.of(), Set.of(), Set.of());
        }
    }

    private UndoSafety() {}

    /** Returns one objection that cannot be forced, or else all that forcing would accept. Right repairs have none. */
    static List<Objection> decide(TableFacts table, RepairFacts repairs, TrialFacts trial) {
        if (!repairs.inserts() && !repairs.updates()) {
            return List.of();
        }
        if (repairs.followsWaitingDeletion()) {
            return List.of(new Objection(
                    "PostgreSQL still has rows whose deletion waits",
                    "End the wait of those deletions with `ibid connectors give-up`, and repeat the undo.",
                    false));
        }
        String impossibility = impossibility(table, repairs);
        if (impossibility != null) {
            return List.of(new Objection(impossibility, BACKUP, false));
        }
        List<Objection> objections = new ArrayList<>();
        inexactness(table, repairs, trial).forEach(reason -> objections.add(new Objection(reason, BACKUP, true)));
        if (trial.rejection() != null) {
            objections.add(new Objection(
                    "PostgreSQL would reject " + trial.rejection(),
                    "Remove that cause, or recover the rows from PostgreSQL's own backup.",
                    true));
        }
        return objections;
    }

    /** Returns the objection to rows that lack their parents in a rehearsal, because the undo of those is refused. */
    static Objection ofRefusedParents(Collection<String> parents) {
        return new Objection(
                "its rows refer to " + list(parents) + ", whose undo is refused", "Resolve that refusal first.", false);
    }

    private static @Nullable String impossibility(TableFacts table, RepairFacts repairs) {
        if (table.mode() == Mode.READ_ONLY) {
            return "the table is read-only";
        }
        if (table.mode() == Mode.LOG && repairs.updates()) {
            return "the table is a log, whose entries cannot be updated";
        }
        return repairs.forbiddenColumn() == null
                ? null
                : "the column " + repairs.forbiddenColumn()
                        + " is read-only or omitted, so only PostgreSQL can give it its old values";
    }

    private static List<String> inexactness(TableFacts table, RepairFacts repairs, TrialFacts trial) {
        List<String> reasons = new ArrayList<>();
        if (table.migration() != null) {
            reasons.add("the archived values may be outdated, because " + table.migration() + " since the mistake");
        }
        if (repairs.inserts() && table.mode() == Mode.LOG && table.hasTriggers()) {
            reasons.add("the table is a log, whose triggers would apply the restored entries a second time");
        }
        if (repairs.inserts() && !table.lostColumns().isEmpty()) {
            reasons.add("the rows would return without their values of the omitted or identity columns "
                    + list(table.lostColumns()));
        }
        if (repairs.inserts() && !table.lostChildren().isEmpty()) {
            reasons.add("the deletion may have cascaded to rows of " + list(table.lostChildren())
                    + " that the connector does not have, which would stay deleted or without their references");
        }
        if (repairs.refersToReusedKey()) {
            reasons.add("the rows would refer to a parent whose key another row has taken since");
        }
        Set<String> written = new TreeSet<>(repairs.inserts() ? trial.appendedTables() : Set.of());
        written.removeAll(trial.appendedByDeletion());
        written.addAll(trial.changedTables());
        if (!written.isEmpty()) {
            reasons.add("the table's triggers write to " + list(written)
                    + ", and an undo may repeat that or fail to take it back");
        }
        if (!trial.alteredColumns().isEmpty()) {
            reasons.add("a trigger or a default would replace the old values of " + list(trial.alteredColumns()));
        }
        return reasons;
    }

    private static String list(Collection<String> names) {
        return String.join(", ", new TreeSet<>(names));
    }
}
