package io.ibid.postgres.table;

import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the effects that count twice if Ibid is kept: a winning document has a trigger's effect already, and writing the
 * row that has caused it runs the trigger again. The triggers of a log, and those that write a table with counters, are
 * taken to add up. Stateless.
 */
public final class RepeatedTriggers {
    private RepeatedTriggers() {}

    /** Whether {@link #objection} needs to ask PostgreSQL. */
    public static boolean arePossible(List<TableChoice> tables) {
        List<TableChoice> writable = writable(tables);
        return writable.size() > 1
                && writable.stream()
                        .anyMatch(table -> table.isLog() || !table.counters().isEmpty());
    }

    /**
     * @param kept the tables whose documents will win
     * @throws io.ibid.core.error.IbidException {@code validation/invalid} if an effect would count twice
     */
    public static void requireNone(Connection sql, List<TableChoice> kept) throws SQLException {
        String objection = objection(sql, kept);
        if (objection != null) {
            throw Fields.invalid(objection);
        }
    }

    /** Returns why the documents of these tables must not win, or null. */
    public static @Nullable String objection(Connection sql, List<TableChoice> kept) throws SQLException {
        if (!arePossible(kept)) {
            return null;
        }
        for (TriggerNeeds.TriggeredWrite write : TriggerNeeds.writesAmong(sql, writable(kept))) {
            if (write.source().isLog() || !write.target().counters().isEmpty()) {
                return "a trigger of the table " + write.source().name() + " writes to "
                        + write.target().name()
                        + ", so keeping Ibid would count its effect twice; keep postgres and retry the listed writes, or"
                        + " disable the trigger until PostgreSQL has the documents";
            }
        }
        return null;
    }

    private static List<TableChoice> writable(List<TableChoice> tables) {
        return tables.stream().filter(table -> !table.isReadOnly()).toList();
    }
}
