package io.ibid.cluster.placement;

/**
 * How fit a server is to lead one database.
 *
 * @param term the latest term that the server knows; of two servers that report to lead, the one with the lower term
 *     was deposed
 */
public record Standing(Role role, long term) {
    public static final long NO_TERM = -1;

    public enum Role {
        /** Leads, or is claiming. */
        LEADING,
        /** Finishes its requests before another server leads. */
        RESIGNING,
        /** Follows closely enough to take over at once. */
        WARM,
        /** Is catching up, or cannot reach the log. */
        COLD
    }
}
