package io.ibid.postgres.undo;

import io.ibid.server.feed.ConnectorUndo.Objection;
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

    /** Returns null if the repairs are right. An objection that cannot be forced precedes those that can. */
    static @Nullable Objection decide(TableFacts table, RepairFacts repairs, TrialFacts trial) {
        if (!repairs.inserts() && !repairs.updates()) {
            return null;
        }
        if (repairs.followsWaitingDeletion()) {
            return new Objection(
                    "PostgreSQL still has rows whose deletion waits",
                    "End the wait of those deletions with `ibid connectors give-up`, and repeat the undo.",
                    false);
        }
        String impossibility = impossibility(table, repairs);
        if (impossibility != null) {
            return new Objection(impossibility, BACKUP, false);
        }
        String inexactness = inexactness(table, repairs, trial);
        if (inexactness != null) {
            return new Objection(inexactness, BACKUP, true);
        }
        return trial.rejection() == null
                ? null
                : new Objection(
                        "PostgreSQL would reject " + trial.rejection(),
                        "Remove that cause, or recover the rows from PostgreSQL's own backup.",
                        true);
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

    private static @Nullable String inexactness(TableFacts table, RepairFacts repairs, TrialFacts trial) {
        if (table.migration() != null) {
            return "the archived values may be outdated, because " + table.migration() + " since the mistake";
        }
        if (repairs.inserts() && table.mode() == Mode.LOG && table.hasTriggers()) {
            return "the table is a log, whose triggers would apply the restored entries a second time";
        }
        if (repairs.inserts() && !table.lostColumns().isEmpty()) {
            return "the rows would return without their values of the omitted or identity columns "
                    + list(table.lostColumns());
        }
        if (repairs.inserts() && !table.lostChildren().isEmpty()) {
            return "the deletion may have cascaded to rows of " + list(table.lostChildren())
                    + " that the connector does not have";
        }
        if (repairs.refersToReusedKey()) {
            return "the rows would refer to a parent whose key another row has taken since";
        }
        Set<String> written = new TreeSet<>(repairs.inserts() ? trial.appendedTables() : Set.of());
        written.removeAll(trial.appendedByDeletion());
        written.addAll(trial.changedTables());
        if (!written.isEmpty()) {
            return "the table's triggers write to " + list(written)
                    + ", and an undo may repeat that or fail to take it back";
        }
        return trial.alteredColumns().isEmpty()
                ? null
                : "a trigger or a default would replace the old values of " + list(trial.alteredColumns());
    }

    private static String list(Collection<String> names) {
        return String.join(", ", new TreeSet<>(names));
    }
}
