package io.ibid.model;

import java.io.Serializable;
import java.util.List;
import java.util.Map;

/** A DQL statement as it travels to a peer. A {@link Filler} in the arguments stands for its string. */
record Statement(String text, Map<String, ?> arguments) implements Serializable {
    Statement(String text) {
        this(text, Map.of());
    }

    @Override
    public String toString() {
        if (arguments.get("documents") instanceof List<?> documents && documents.size() > 3) {
            return text + " with " + documents.size() + " documents";
        }
        return arguments.isEmpty() ? text : text + " with " + arguments;
    }
}
