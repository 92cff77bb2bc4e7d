package io.ibid.server.database;

import java.time.Instant;

/** Names a state in the archived history of a database. */
public sealed interface RestorePoint {
    RestorePoint NEWEST = new Newest();

    /** The last state that the archive has. */
    record Newest() implements RestorePoint {}

    /** The state that the database had when the server's clock showed a time. */
    record Time(Instant time) implements RestorePoint {}

    /** The state after a commit, and before the next one. */
    record Commit(long commit) implements RestorePoint {}
}
