package io.ibid.core.query.execution;

import io.ibid.core.error.NearestName;
import io.ibid.core.query.data.PeerContext;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.plan.Term;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A collection of a subquery that is not declared, not subscribed, and has never had a document. After such a
 * misspelling, NOT IN and NOT EXISTS match everything.
 *
 * @param known the collections that have had a document
 */
record UnknownCollection(String name, List<String> known) {

    /** Returns null if the term's collection is known. */
    static @Nullable UnknownCollection find(Term term, Source source, PeerContext peer) {
        String name = term.collection();
        // The rows below lack a collection that the present transaction has created.
        if (term.typing().hasDeclarations() || peer.subscribesTo(name) || source.count(name) > 0) {
            return null;
        }
        List<String> known = new ArrayList<>();
        for (Value.Struct row : Objects.requireNonNullElse(source.system("all_collections"), List.<Value.Struct>of())) {
            if (row.get("datasource").equals(Value.of("default"))) {
                known.add(((Value.Text) row.get("name")).value());
            }
        }
        return known.contains(name) ? null : new UnknownCollection(name, known);
    }

    boolean isSlip() {
        return known.stream().anyMatch(other -> NearestName.isSlip(name, other));
    }

    /** Returns the known collection that differs by a letter or two, or an empty string. */
    String nearest() {
        return NearestName.typo(name, known);
    }

    String message() {
        String nearest = nearest();
        return "a subquery reads the collection " + name + ", which has never had a document here"
                + (nearest.isEmpty() ? "." : ", did you mean " + nearest + "?")
                + " If the name is right, declare a field, as in FROM COLLECTION " + Path.of(name) + " (name REGISTER)";
    }
}
