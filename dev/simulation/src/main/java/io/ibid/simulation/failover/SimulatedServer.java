package io.ibid.simulation.failover;

import io.ibid.core.database.Database;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.Replication;
import io.ibid.core.replication.Term;
import io.ibid.core.replication.TermHistory;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.simulation.machine.PowerCutStorage;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One server: a disk, and a process that drives {@link Replication} as the threads of a real replica do. */
public final class SimulatedServer {
    private static final long TICK_US = 100_000;
    private static final long FETCH_US = 2_000;
    private static final int FETCH_RECORDS_MAX = 20;

    private final FailoverContext run;
    private final String name;
    private PowerCutStorage disk;
    private @Nullable Incarnation incarnation;
    private long deafUntilUs;
    private long muteUntilUs;
    private @Nullable IbidException refusal;

    public SimulatedServer(FailoverContext run, String name) {
        this.run = run;
        this.name = name;
        this.disk = new PowerCutStorage(run.random().nextLong());
        run.log().onAppend(() -> {
            if (incarnation != null) {
                incarnation.fetchSoon();
            }
        });
    }

    public String name() {
        return name;
    }

    public PowerCutStorage disk() {
        return disk;
    }

    /** Why the server has stopped following the log, if it has. */
    public @Nullable IbidException refusal() {
        return refusal;
    }

    public boolean isAtEndOfLog() {
        return SimulatedLog.offsetOf(disk) == run.log().end();
    }

    public void start() {
        if (incarnation == null) {
            refusal = null;
            incarnation = new Incarnation();
            incarnation.tick();
        }
    }

    public void kill(boolean isPowerCut) {
        if (incarnation != null) {
            incarnation.process.kill();
            incarnation = null;
            disk = isPowerCut ? disk.cutPower() : disk.reopen();
        }
    }

    public void loseDisk() {
        kill(true);
        disk = new PowerCutStorage(run.random().nextLong());
    }

    public void pauseFor(long us) {
        if (incarnation != null) {
            incarnation.process.pauseFor(us);
        }
    }

    /** Loses the server's acknowledgements for a while: its records reach the log, but it cannot read them back. */
    public void deafenFor(long us) {
        deafUntilUs = run.time().nowUs() + us;
    }

    /** Loses the server's records for a while. */
    public void muteFor(long us) {
        muteUntilUs = run.time().nowUs() + us;
    }

    public void lead() {
        if (incarnation != null) {
            incarnation.protocol.lead();
        }
    }

    public void resign() {
        if (incarnation != null) {
            incarnation.protocol.resign();
        }
    }

    /** The open database, if the server runs and believes that it leads. */
    @Nullable
    SimulatedLeader leader() {
        SimulatedLeader leader = incarnation == null || !incarnation.process.isRunning() ? null : incarnation.leader;
        return leader != null && leader.isOpen() ? leader : null;
    }

    /** Whether the server runs, and has this database open as a leader. */
    public boolean leadsWith(Database database) {
        SimulatedLeader leader = leader();
        return leader != null && leader.database() == database;
    }

    private final class Incarnation {
        private final ServerProcess process = new ServerProcess(run.time(), run.random());
        private final SimulatedProducer producer = new SimulatedProducer(
                run.time(), run.log(), process, () -> run.time().nowUs() < muteUntilUs);
        private final Replication protocol = new Replication(name, producer, process, process);
        private @Nullable SimulatedLeader leader;
        private long nextOffset;
        private boolean isFetching;

        private void tick() {
            process.after(TICK_US, this::tick);
            if (protocol.isIdle()) {
                askForEnd();
            }
            protocol.tick();
            fetchSoon();
            followTerm();
            if (run.random().nextInt(10) == 0) {
                disk.sync();
            }
        }

        private boolean reachesLog() {
            return run.log().isUp() && run.time().nowUs() >= deafUntilUs;
        }

        private void askForEnd() {
            if (reachesLog()) {
                protocol.logReaches(run.log().end());
            } else {
                protocol.logIsUnreachable();
            }
        }

        private void fetchSoon() {
            boolean hasNews =
                    protocol.position() == null || nextOffset != run.log().end();
            if (hasNews && !isFetching && refusal == null) {
                isFetching = true;
                process.after(process.below(FETCH_US), this::fetch);
            }
        }

        private void fetch() {
            SimulatedLog log = run.log();
            isFetching = false;
            if (!reachesLog()) {
                return;
            }
            try {
                if (protocol.position() == null) {
                    attach(log);
                } else if (nextOffset < log.start()) {
                    protocol.detach("the log was trimmed");
                } else {
                    read(log);
                }
            } catch (IbidException e) {
                run.events().add(name, "refusal", String.valueOf(e.getMessage()));
                refusal = e;
                protocol.detach("the replica has stopped");
            }
        }

        private void attach(SimulatedLog log) {
            if (protocol.term() != null) {
                return;
            }
            if (SimulatedLog.offsetOf(disk) < log.start()) {
                PowerCutStorage loaded = Objects.requireNonNull(log.copyOfCheckpoint());
                try (Snapshot checkpoint = loaded.snapshot();
                        Snapshot store = disk.snapshot()) {
                    TermHistory.requireContinues(checkpoint, store);
                }
                disk = loaded;
                run.events().add(name, "restore", SimulatedLog.offsetOf(disk));
            }
            nextOffset = protocol.attach(disk, log.start(), log.end());
        }

        /**
         * Reads records. Writers learn of a confirmation before the store has the batch, so the two are separate
         * events.
         */
        private void read(SimulatedLog log) {
            protocol.logReaches(log.end());
            long until = Math.min(log.end(), nextOffset + 1 + process.below(FETCH_RECORDS_MAX));
            for (; nextOffset < until; nextOffset++) {
                protocol.read(nextOffset, log.get(nextOffset));
            }
            Batch writes = protocol.takeWrites();
            if (leader != null) {
                leader.wakeWaiters();
            }
            isFetching = true;
            process.after(process.below(FETCH_US), () -> {
                disk.write(writes);
                process.after(process.below(FETCH_US / 10), this::applied);
            });
        }

        private void applied() {
            protocol.applied();
            isFetching = false;
            fetchSoon();
            followTerm();
        }

        private void followTerm() {
            Term term = protocol.term();
            if (term == null) {
                return;
            }
            if (leader == null) {
                open(term);
                return;
            }
            leader.wakeWaiters();
            // A real database takes a while to close, and gets requests meanwhile.
            boolean mustClose = term.endReason() != null || !protocol.isCandidate();
            if (mustClose && process.below(4) == 0 && leader.tryClose()) {
                leader = null;
                protocol.stepDown();
                run.events().add(name, "step down", String.valueOf(term.endReason()));
            }
        }

        private void open(Term term) {
            run.events().add(name, "lead", "term " + term.number());
            leader = new SimulatedLeader(run, process, term);
            try {
                leader.open();
            } catch (IbidException e) {
                if (process.isUp() && term.endReason() == null) {
                    throw e;
                }
            }
        }
    }
}
