package io.ibid.cluster.placement;

/**
 * How fit a server is to lead one database.
 *
 * @param term the latest term that the server knows. Of two servers that claim to lead, the one with the lower term was
 *     deposed
 */
public record Standing(Role role, long term) {
    public static final long NO_TERM = -1;

    public enum Role {
        /** The server leads, or is claiming the database. */
        LEADING,
        /** The server finishes its requests before another server leads. */
        RESIGNING,
        /** The server follows closely enough to take over immediately. */
        WARM,
        /** The server is catching up, or cannot reach the log. */
        COLD
    }
}
