package io.ibid.runtime.diagnosis;

import io.ibid.core.query.data.IndexCatalogue;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.syntax.Notation;
import io.ibid.core.query.syntax.TokenKind;
import io.ibid.core.value.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the finding of a missing index, with the statement that creates it. */
public final class IndexFinding {

    private IndexFinding() {}

    /** @param selectors what selects by the field, as the subject of a sentence */
    public static Finding of(String selectors, String collection, Path field, IndexCatalogue indexes) {
        String message = selectors + " select the documents of " + collection + " by " + field
                + ", which has no index, so the server scans the collection.";
        String keys = field.keys().stream().map(IndexFinding::identifier).collect(Collectors.joining("."));
        String statement = "CREATE INDEX " + identifier(freeName(collection, field, indexes)) + " ON "
                + identifier(collection) + " (" + keys + ")";
        return new Finding(Cause.MISSING_INDEX, message, null, null, collection, "Run " + statement, null);
    }

    private static String freeName(String collection, Path field, IndexCatalogue indexes) {
        List<String> taken = Stream.concat(indexes.of(collection).stream(), indexes.inverted(collection).stream())
                .map(IndexShape::name)
                .toList();
        String stem = collection + "_by_" + String.join("_", field.keys()).replaceFirst("^_", "");
        String name = stem;
        for (int suffix = 2; taken.contains(name); suffix++) {
            name = stem + "_" + suffix;
        }
        return name;
    }

    /** Quotes a name only if DQL needs that, because a shell would run what stands between backticks. */
    private static String identifier(String name) {
        boolean isReserved = Stream.of(TokenKind.values())
                .anyMatch(kind -> kind.isReserved() && kind.name().equalsIgnoreCase(name));
        if (name.matches("[A-Za-z_][A-Za-z0-9_]*") && !isReserved) {
            return name;
        }
        StringBuilder quoted = new StringBuilder();
        Notation.name(quoted, name);
        return quoted.toString();
    }
}
