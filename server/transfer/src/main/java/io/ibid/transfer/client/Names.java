package io.ibid.transfer.client;

import io.ibid.transfer.message.CommandFailure;

/** Names inside DQL statements. */
public final class Names {
    public static final String SYSTEM = "system:";

    private Names() {}

    /** Returns a stored collection's name in backticks, so that any name is a valid identifier. */
    public static String quoted(String name) {
        if (name.isBlank()) {
            throw CommandFailure.usage("the collection name is empty");
        }
        return '`' + name.replace("`", "``") + '`';
    }

    /**
     * Works like {@link #quoted}, for a name that a user has typed, in which the prefix {@code system:} selects that
     * namespace.
     */
    public static String typed(String name) {
        return name.startsWith(SYSTEM) ? SYSTEM + quoted(name.substring(SYSTEM.length())) : quoted(name);
    }
}
