package io.ibid.simulation.team;

import io.ibid.core.auth.Grant;
import io.ibid.core.database.Database;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The end of a run, without faults. The peers must come to rest with M3 and M4 holding after each of these steps:
 *
 * <ol>
 *   <li>Nobody does anything but end a logout, so the devices must follow the memberships by themselves.
 *   <li>The backend gives everyone every job, so refused work must arrive.
 *   <li>The other tenant withdraws its memberships, and the apps subscribe to everything again.
 *   <li>Each user logs in at the devices that have edits of that user left.
 *   <li>The backend takes the jobs back, so the devices must evict.
 *   <li>Shares begin and end by the clock, without a commit.
 * </ol>
 */
record Settlement(TeamFleet fleet, Checks checks, EditOracle edits, HoldingsOracle holdings) {
    private static final long POLL_US = 1_000_000;
    private static final long QUIET_US = 4_000_000;
    private static final long LIMIT_US = 180_000_000;

    void run() {
        fleet.apps().forEach(app -> app.endLogout(TeamSchema.USERS.getFirst()));
        settle("calm");
        writeAsBackend(TeamEdits::openOffice);
        settle("all jobs");
        writeAsBackend(TeamEdits::drain);
        fleet.apps().forEach(app -> app.subscriptions().selectAll());
        settle("no flood");
        for (String user : TeamSchema.USERS) {
            fleet.apps().stream()
                    .filter(app -> edits.hasPending(app.device(), user))
                    .forEach(app -> app.logIn(user));
            settle("leftovers");
        }
        holdings.endExemptions();
        writeAsBackend(TeamEdits::closeOffice);
        settle("own jobs");
        passTimeOfShares();
        edits.countForbidden();
        fleet.server().requireNoAccusation();
    }

    /** Half of the shares end at one moment, and the others begin. */
    private void passTimeOfShares() {
        long dueMs = fleet.server().wallMs() + 10_000;
        writeAsBackend(transaction -> {
            for (String user : TeamSchema.USERS) {
                for (Value job : TeamSchema.JOB_IDS) {
                    boolean ends = TeamSchema.JOB_IDS.indexOf(job) % 2 == 0;
                    TeamEdits.shareBetween(
                            transaction, TeamSchema.share(job, user), ends ? 0 : dueMs, ends ? dueMs : Long.MAX_VALUE);
                }
            }
        });
        VirtualTime time = fleet.time();
        time.runUntil(time.nowUs() + Math.max(0, dueMs - fleet.server().wallMs()) * 1_000);
        settle("times");
        checks.count("M4 times of shares");
        if (fleet.server().wallMs() - fleet.idleUs() / 1_000 > dueMs + ClockHistory.DELAY_MS_MAX) {
            throw new Violation("M4", "the devices follow the times of shares only after more than a minute");
        }
    }

    /** Repeats the write until it is acknowledged, since the last fault of a cluster may still depose its leader. */
    private void writeAsBackend(Consumer<Transaction> statements) {
        List<Boolean> outcomes = new ArrayList<>();
        await(server -> {
            if (outcomes.contains(true)) {
                return null;
            }
            fleet.writeAsBackend(server, statements, outcomes::add);
            return new Violation("M3", "the server acknowledges no write");
        });
    }

    private void settle(String step) {
        fleet.trace("simulator", "settle", step);
        Database server = await(this::unsettled);
        fleet.apps().forEach(app -> holdings.count(server, app.device(), Objects.requireNonNull(app.login())));
    }

    private @Nullable Violation unsettled(Database server) {
        if (fleet.idleUs() < QUIET_US) {
            return new Violation("M4", "the peers never stop committing");
        }
        Violation difference = null;
        for (TeamApp app : fleet.apps()) {
            Grant login = app.login();
            if (login == null) {
                return new Violation("M4", app.device().address() + " never finishes its login");
            }
            Violation missing = edits.missing(server, app.device(), login);
            if (missing != null) {
                return missing;
            }
            difference = difference == null ? holdings.difference(server, app, login) : difference;
        }
        return difference;
    }

    /** Runs until the check passes, and returns the server's database. */
    private Database await(Function<Database, @Nullable Violation> check) {
        VirtualTime time = fleet.time();
        long deadlineUs = time.nowUs() + LIMIT_US;
        while (true) {
            fleet.repair();
            time.runUntil(time.nowUs() + POLL_US);
            checks.throwFirst();
            Database server = fleet.server().database();
            Violation violation = server == null ? new Violation("C6", "no server responds") : check.apply(server);
            if (violation == null) {
                return Objects.requireNonNull(server);
            }
            if (time.nowUs() > deadlineUs) {
                traceSessions();
                throw violation;
            }
        }
    }

    private void traceSessions() {
        for (SimulatedPeer peer : fleet.peers()) {
            Database database = Objects.requireNonNull(peer.process()).database();
            database.sync().describe().forEach(line -> fleet.trace(peer.address(), "state", line));
            try (Published state = database.published()) {
                database.sync()
                        .status()
                        .undelivered()
                        .list(state)
                        .forEach(work -> fleet.trace(peer.address(), "state", work));
            }
        }
    }
}
