package io.ibid.server.forward;

import io.ibid.server.http.Failure;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;

/** Routes a request or a device to the leader of its database, and follows changes of the leader. Thread-safe. */
final class Leaders {
    private final Cluster cluster;
    private final ClusterDatabases databases;
    private final Supplier<String> ownAddress;

    /** Where a request or a device is served. */
    sealed interface Found<T> {
        record Here<T>(Term term) implements Found<T> {}

        record Elsewhere<T>(T result) implements Found<T> {}
    }

    /** Passes a request or a device to another server. */
    interface Attempt<T> {
        /**
         * Makes one attempt.
         *
         * @throws IOException only if it is safe to try again
         */
        T sendTo(String leader) throws IOException, InterruptedException;
    }

    Leaders(Cluster cluster, ClusterDatabases databases, Supplier<String> ownAddress) {
        this.cluster = cluster;
        this.databases = databases;
        this.ownAddress = ownAddress;
    }

    /**
     * Waits until this server leads the database, or an attempt at another leader succeeds. A new leader is tried even
     * after the wait has expired, since a paused predecessor may have used up the time.
     *
     * @throws Rejection 503 if the wait expires or the database is halted, 404 if the database is dropped meanwhile
     */
    <T> Found<T> reach(String databaseId, Attempt<T> attempt) throws InterruptedException {
        LeaderWait wait = new LeaderWait();
        String problem = "has no leader";
        while (true) {
            if (cluster.isHalted(databaseId)) {
                throw Failure.unavailable("the database " + databaseId + " is halted: " + ClusterDatabases.HALTED)
                        .rejection();
            }
            String leader = cluster.leaderOf(databaseId);
            Term term = databases.term(databaseId);
            if (leader != null && !leader.equals(ownAddress.get())) {
                try {
                    return new Found.Elsewhere<>(attempt.sendTo(leader));
                } catch (IOException e) {
                    problem = "has a leader that cannot be reached (" + e.getMessage() + ")";
                }
            } else if (term != null) {
                return new Found.Here<>(term);
            }
            if (databases.resolve(databaseId) == null) {
                throw Failure.notFound("the database " + databaseId + " was dropped")
                        .rejection();
            }
            if (Objects.equals(leader, cluster.leaderOf(databaseId))) {
                if (wait.hasExpired()) {
                    throw Failure.unavailable("the database " + databaseId + " " + problem)
                            .rejection();
                }
                wait.pause();
            }
        }
    }
}
