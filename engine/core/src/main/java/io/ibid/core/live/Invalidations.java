package io.ibid.core.live;

import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.function.Truth;
import io.ibid.core.value.DocumentId;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** What some commits have outdated in a {@link SubqueryWindow}. The loop fills it, and then hands it to one load. */
final class Invalidations {
    /** The changed outer documents. */
    final Set<DocumentId> documents = new LinkedHashSet<>();

    /** The lookups that find a changed document of a subquery, before or after its change. */
    final Set<Long> lookups = new TreeSet<>();

    /** Whether a changed outer document has a field that a subquery names without an alias. */
    boolean needsAliasCheck;

    /** Adds one version of a changed document of the term at this position of {@link LiveSelect#terms}. */
    void add(LiveSelect select, int term, Row document) {
        if (term == 0) {
            documents.add(document.documentId());
            needsAliasCheck |= select.doubtfulNames().stream()
                    .anyMatch(name -> !Truth.isMissing(Navigation.field(document, name.field())));
        } else {
            lookups.add(Objects.requireNonNull(select.lookups()).of(term - 1, document));
        }
    }

    int size() {
        return documents.size() + lookups.size();
    }
}
