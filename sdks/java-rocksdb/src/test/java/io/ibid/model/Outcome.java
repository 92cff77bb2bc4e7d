package io.ibid.model;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The outcome of a statement, in the model or in a peer. */
sealed interface Outcome extends Serializable {
    record Rows(List<Map<String, Object>> rows) implements Outcome {}

    /** The ids of the written documents, sorted. */
    record Written(List<String> ids) implements Outcome {}

    /** The model gives a part of the message that it expects. */
    record Refused(String message) implements Outcome {}

    /** How {@code actual} differs from this expected outcome; empty if it does not. */
    default Optional<String> differenceFrom(Outcome actual) {
        if (this instanceof Rows(var expected) && actual instanceof Rows(var got)) {
            return difference("rows", expected, got);
        }
        if (this instanceof Written(var expected) && actual instanceof Written(var got)) {
            return difference("written ids", expected, got);
        }
        if (this instanceof Refused(var expected) && actual instanceof Refused(var got) && got.contains(expected)) {
            return Optional.empty();
        }
        return Optional.of("got " + actual + ", expected " + this);
    }

    private static Optional<String> difference(String noun, List<?> expected, List<?> got) {
        if (expected.equals(got)) {
            return Optional.empty();
        }
        int same = 0;
        while (same < Math.min(expected.size(), got.size())
                && expected.get(same).equals(got.get(same))) {
            same++;
        }
        return Optional.of("got %d %s, expected %d; from position %d on%n  got      %s%n  expected %s"
                .formatted(got.size(), noun, expected.size(), same, excerpt(got, same), excerpt(expected, same)));
    }

    private static List<?> excerpt(List<?> all, int from) {
        return all.subList(from, Math.min(all.size(), from + 2));
    }
}
