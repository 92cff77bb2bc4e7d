package io.ibid.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** A WHERE clause, in DQL and for the model. */
record Condition(String text, Map<String, ?> arguments, Predicate<Document> holds) {
    static final Condition ALL = new Condition("true", Map.of(), document -> true);

    static Condition idIn(List<String> ids) {
        Set<String> lookup = Set.copyOf(ids);
        String name = "ids" + Integer.toUnsignedString(ids.hashCode()); // one statement may have two lists
        return new Condition("_id IN :" + name, Map.of(name, ids), document -> lookup.contains(document.id()));
    }

    Condition and(Condition other) {
        if (equals(ALL) || other.equals(ALL)) {
            return equals(ALL) ? other : this;
        }
        return new Condition(
                "(" + text + ") AND (" + other.text + ")", argumentsWith(other.arguments), holds.and(other.holds));
    }

    /** A statement with this condition between {@code head} and {@code tail}. */
    Statement in(String head, String tail, Map<String, ?> moreArguments) {
        return new Statement(head + (equals(ALL) ? "" : " WHERE " + text) + tail, argumentsWith(moreArguments));
    }

    Statement in(String head) {
        return in(head, "", Map.of());
    }

    private Map<String, ?> argumentsWith(Map<String, ?> more) {
        Map<String, Object> all = new HashMap<>(arguments);
        all.putAll(more);
        return all;
    }
}
