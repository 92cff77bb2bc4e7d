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
        String keys = String.join("_", field.keys());
        String stem = collection + (keys.startsWith("_") ? "_by" : "_by_") + keys;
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
        if (isWord(name) && !isReserved) {
            return name;
        }
        StringBuilder quoted = new StringBuilder();
        Notation.name(quoted, name);
        return quoted.toString();
    }

    /** A regular expression would bring the JDK's engine into the browser's download. */
    private static boolean isWord(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isLetter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
            if (!isLetter && (i == 0 || c < '0' || c > '9')) {
                return false;
            }
        }
        return !name.isEmpty();
    }
}
