package io.ibid.postgres.table;

import io.ibid.postgres.table.CatalogColumn.Listing;
import io.ibid.postgres.table.Exposure.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a column of one table syncs. It is a pure function.
 *
 * @param options name the columns by their present names
 * @param known the columns at the last reading; none at the first, whose columns the operator has seen
 * @param vanished the known columns that the table has lost since then
 */
record ExposureRule(TableChoice options, List<KnownColumn> known, List<KnownColumn> vanished) {
    static final String LIST_IS_GONE = "the publication had left it out, and no longer has a list of columns";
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
        if (suspicion.isEmpty()) {
            return Exposure.SYNCS;
        }
        boolean isGuarded = options.choosesColumns() || known.stream().anyMatch(KnownColumn::isHidden);
        boolean isInUse = earlier != null && earlier.is(State.EXPOSED);
        return new Exposure(isGuarded && !isInUse ? State.HELD_BACK : State.EXPOSED, suspicion);
    }

    private String suspicion(CatalogColumn column, @Nullable KnownColumn earlier) {
        if (column.listing() == Listing.LISTED && (earlier == null || earlier.is(State.UNPUBLISHED))) {
            return "";
        }
        if (earlier == null || (earlier.isDropped() && earlier.isHidden())) {
            return ofName(column.name(), column).or(this::ofReplacement).orElse("");
        }
        if (earlier.exposure().isSuspect()) {
            return replacesSyncedSecret(column, earlier)
                    ? ""
                    : earlier.exposure().suspicion();
        }
        if (earlier.is(State.UNPUBLISHED)) {
            return LIST_IS_GONE;
        }
        if (earlier.isHidden()) {
            // Either the operator has removed the column from omit, or another column has taken its name.
            return earlier.names()
                    .filter(options.omitted()::contains)
                    .findFirst()
                    .map(name -> "it was omitted under the name " + Sql.identifier(name))
                    .orElse("");
        }
        boolean isAccepted = earlier.name().equals(column.name())
                || ofName(earlier.name(), column).isPresent();
        return isAccepted ? "" : ofName(column.name(), column).orElse("");
    }

    /** Whether a column such as {@code token_new} has taken the name of a {@code token} that devices had anyway. */
    private boolean replacesSyncedSecret(CatalogColumn column, KnownColumn earlier) {
        return earlier.exposure().suspicion().equals(SECRET_NAME)
                && SecretNames.looksSecret(column.name())
                && SecretNames.resembles(earlier.name(), column.name())
                && known.stream().anyMatch(other -> other.name().equals(column.name()) && other.is(State.SYNCS));
    }

    private Optional<String> ofName(String name, CatalogColumn column) {
        Stream<String> hidden = Stream.concat(
                options.omitted().stream().sorted(),
                known.stream().filter(KnownColumn::isHidden).flatMap(KnownColumn::names));
        // A flag or a time can be a copy of a birthday, but only a description of a password.
        return hidden.filter(other -> column.isFlagOrTime()
                        ? SecretNames.isVersionOf(name, other)
                        : SecretNames.resembles(name, other))
                .findFirst()
                .map(other -> "its name resembles " + Sql.identifier(other) + ", which was left out")
                .or(() -> !column.isFlagOrTime() && SecretNames.looksSecret(name)
                        ? Optional.of(SECRET_NAME)
                        : Optional.empty());
    }

    private Optional<String> ofReplacement() {
        return vanished.stream()
                .filter(KnownColumn::isHidden)
                .findFirst()
                .map(gone -> "it may replace " + Sql.identifier(gone.name()) + ", which was left out and is gone");
    }
}
