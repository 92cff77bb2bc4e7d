package io.ibid.postgres.table;

import io.ibid.postgres.table.CatalogColumn.Listing;
import io.ibid.postgres.table.Exposure.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a column of one table syncs: only if the operator has connected the table with it, or an option asks
 * for it. It is a pure function.
 *
 * @param options name the columns by their present names
 * @param known the columns at the last reading; none at the first, whose columns the operator has seen
 */
record ExposureRule(TableChoice options, List<KnownColumn> known) {
    static final String LIST_IS_GONE = "the publication had left it out, and no longer has a list of columns";

    private static final String ADDED = "it is new to the connector";
    private static final String SECRET_NAME = "its name looks like a secret";

    /** @param earlier the same column at the last reading; null if it is new */
    Exposure decide(CatalogColumn column, @Nullable KnownColumn earlier) {
        if (options.omitted().contains(column.name())) {
            return new Exposure(
                    State.OMITTED, earlier == null ? "" : earlier.exposure().suspicion());
        }
        if (column.listing() == Listing.UNLISTED) {
            return new Exposure(State.UNPUBLISHED, "");
        }
        if (options.asksFor(column.name())) {
            return Exposure.SYNCS;
        }
        String suspicion = known.isEmpty() ? "" : suspicion(column, earlier);
        boolean isInId = column.isInPrimaryKey() && options.id().isEmpty();
        if (options.omits(column.name()) && !isInId) {
            boolean isAdded = earlier == null ? !known.isEmpty() : earlier.is(State.UNLISTED);
            return new Exposure(isAdded ? State.UNLISTED : State.OMITTED, suspicion);
        }
        if (!suspicion.isEmpty()) {
            return new Exposure(State.HELD_BACK, suspicion);
        }
        return looksSecret(column) ? new Exposure(State.EXPOSED, SECRET_NAME) : Exposure.SYNCS;
    }

    private String suspicion(CatalogColumn column, @Nullable KnownColumn earlier) {
        if (earlier == null) {
            return hasSyncedName(column) ? "" : ADDED;
        }
        if (!earlier.isHidden()) {
            return looksSecret(column) && !SecretNames.looksSecret(earlier.name()) ? SECRET_NAME : "";
        }
        if (earlier.exposure().isSuspect()) {
            // A migration converts a column by filling a new one, which then takes its name.
            boolean isSuccessor = earlier.exposure().suspicion().equals(ADDED)
                    && hasSyncedName(column)
                    && !SecretNames.looksSecret(earlier.name());
            return isSuccessor ? "" : earlier.exposure().suspicion();
        }
        if (earlier.is(State.UNPUBLISHED) && column.listing() == Listing.NO_LIST) {
            return LIST_IS_GONE;
        }
        if (earlier.isDropped() || !earlier.is(State.OMITTED)) {
            return ADDED;
        }
        // Either the operator has removed the column from omit, or another column has taken its name.
        return earlier.names()
                .filter(options.omitted()::contains)
                .findFirst()
                .map(name -> "it was omitted under the name " + Sql.identifier(name))
                .orElse("");
    }

    private boolean hasSyncedName(CatalogColumn column) {
        return known.stream().anyMatch(other -> other.name().equals(column.name()) && !other.isHidden());
    }

    private static boolean looksSecret(CatalogColumn column) {
        return !column.isFlagOrTime() && SecretNames.looksSecret(column.name());
    }
}
