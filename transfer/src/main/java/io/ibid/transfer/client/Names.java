package io.ibid.transfer.client;

import io.ibid.transfer.message.CommandFailure;

/** Names inside DQL statements. */
public final class Names {
    private Names() {}

    /** A collection's name in backticks, so that any name is one. A colon-separated {@code system:} prefix stays in front. */
    public static String quoted(String name) {
        if (name.isBlank()) {
            throw CommandFailure.usage("the collection name is empty");
        }
        String prefix = name.startsWith("system:") ? "system:" : "";
        return prefix + '`' + name.substring(prefix.length()).replace("`", "``") + '`';
    }
}
