package io.ibid.cluster.node;

import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.objects.DatabaseObjects;
import io.ibid.cluster.placement.Standing;
import io.ibid.cluster.placement.Standing.Role;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.cluster.replica.ReplicaStatus.State;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds one database's replica on this server, from the database's creation to its drop. Placement can assign the slot
 * before its replica has opened, and a replica that has failed is replaced. Thread-safe; only {@link #close} blocks.
 */
final class ReplicaSlot {
    private static final Duration CUT_OFF_TERM = Duration.ofSeconds(10);

    private sealed interface Phase {}

    private record Opening(boolean isAssigned) implements Phase {}

    /** A replica with its checkpoints and attachments. */
    record Open(Replica replica, DatabaseObjects objects) implements Phase {}

    private record Failed(String reason, long sinceNs) implements Phase {}

    private final Create database;
    private Phase phase = new Opening(false);
    private CompletableFuture<Void> resignation = CompletableFuture.completedFuture(null);

    /** When placement last assigned the database to this server. */
    private long assignedAtNs = System.nanoTime();

    ReplicaSlot(Create database) {
        this.database = database;
    }

    Create database() {
        return database;
    }

    synchronized @Nullable Open open() {
        return phase instanceof Open open ? open : null;
    }

    /** Returns whether the replica has yet to open, or failed before the given {@link System#nanoTime}. */
    synchronized boolean needsOpening(long failedBeforeNs) {
        return phase instanceof Opening || (phase instanceof Failed failed && failed.sinceNs() - failedBeforeNs < 0);
    }

    synchronized void opened(Replica replica, DatabaseObjects objects) {
        if (phase instanceof Opening(boolean isAssigned) && isAssigned) {
            replica.lead();
        }
        phase = new Open(replica, objects);
    }

    /** Closes the replica, if it is open, and reports this reason from now on. */
    void close(String reason) {
        Open open;
        synchronized (this) {
            open = open();
            phase = new Failed(reason, System.nanoTime());
        }
        if (open != null) {
            try (Replica replica = open.replica()) {
                open.objects().close();
            }
        }
    }

    synchronized void lead() {
        assignedAtNs = System.nanoTime();
        switch (phase) {
            case Opening opening -> phase = new Opening(true);
            case Open open -> open.replica().lead();
            case Failed failed -> {}
        }
    }

    /** Stops leading. The future completes once this server no longer serves the database. */
    synchronized CompletableFuture<Void> resign() {
        switch (phase) {
            case Opening opening -> phase = new Opening(false);
            case Open(Replica replica, DatabaseObjects objects) -> {
                if (resignation.isDone() && replica.isCandidate()) {
                    resignation = replica.resign();
                }
            }
            case Failed failed -> {}
        }
        return resignation;
    }

    synchronized ReplicaStatus status() {
        return switch (phase) {
            case Opening opening -> new ReplicaStatus(State.CATCHING_UP, null, Standing.NO_TERM, 0, 0, null);
            case Open open -> open.replica().status();
            case Failed failed -> new ReplicaStatus(State.FAILED, null, Standing.NO_TERM, 0, 0, failed.reason());
        };
    }

    /**
     * Returns whether this server should offer the database to the others, because it reaches the group's coordinator
     * but not the broker of this log. If the server gets the database back for lack of a better one, it keeps the
     * database for a while, so that rebalances do not follow each other immediately.
     */
    private boolean isCutOff() {
        return phase instanceof Open open
                && open.replica().isCutOff()
                && (!open.replica().isCandidate() || System.nanoTime() - assignedAtNs > CUT_OFF_TERM.toNanos());
    }

    /** Returns how fit this server is to lead the database, or null if it cannot lead it. */
    synchronized @Nullable Standing standing() {
        ReplicaStatus status = status();
        if (status.state() == State.FAILED || status.state() == State.DIVERGED || status.state() == State.CLOSED) {
            return null;
        }
        Role role;
        if (!resignation.isDone()) {
            role = Role.RESIGNING;
        } else if (isCutOff()) {
            role = Role.COLD;
        } else if (phase instanceof Open open ? open.replica().isCandidate() : phase.equals(new Opening(true))) {
            role = Role.LEADING;
        } else {
            role = status.state() == State.CATCHING_UP ? Role.COLD : Role.WARM;
        }
        return new Standing(role, status.term());
    }
}
