package io.ibid.server.admin;

import static io.ibid.server.threshold.OperationsThreshold.ARCHIVE_LAG_MS;

import io.ibid.core.value.Value;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.diagnosis.Finding;
import io.ibid.server.backup.Manifest;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Role;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports what a lost disk would lose: the lag and the faults of each database's archive, and the age of its last backup, as metrics
 * and at {@code GET /api/v5/backup-status}. A peer and a cluster without an archive report nothing, because their disk is not
 * the only home of their data. Thread-safe.
 */
public final class BackupMonitor {
    private final Databases databases;
    private final boolean isSingleServer;
    private final Function<HostedDatabase, Stream<Finding>> findingsElsewhere;
    private final @Nullable PerDatabase<DatabaseArchive> archives;
    private final InstantSource clock;
    private final PerDatabase<LastBackup> lastBackups;

    /**
     * @param ofCluster returns the findings of all servers for the id of a database; null outside a cluster
     * @param archives null if the server has no archive
     */
    public BackupMonitor(
            Databases databases,
            @Nullable Function<String, List<Finding>> ofCluster,
            @Nullable PerDatabase<DatabaseArchive> archives,
            MeterRegistry registry,
            InstantSource clock) {
        this.databases = databases;
        this.isSingleServer = databases.isServer() && ofCluster == null;
        this.findingsElsewhere =
                ofCluster == null ? this::damageOfOthers : database -> ofCluster.apply(database.id()).stream();
        this.archives = archives;
        this.clock = clock;
        this.lastBackups = databases.attach(database -> {
            LastBackup last = new LastBackup(database.open());
            addMeters(registry, database, last);
            return last;
        });
    }

    private void addMeters(MeterRegistry registry, HostedDatabase database, LastBackup last) {
        if (isSingleServer) {
            gauge(registry, database, "backup.age.seconds", "Age of the last backup; +Inf if there is none.", () -> {
                LastBackup.Entry backup = last.get();
                return backup == null ? Double.POSITIVE_INFINITY : ageMs(backup.time()) / 1e3;
            });
        }
        if (archives != null) {
            DatabaseArchive archive = archives.of(database);
            gauge(
                    registry,
                    database,
                    "archive.lag.seconds",
                    "Age of the oldest write that is not archived.",
                    () -> archive.status().lag().toMillis() / 1e3);
            gauge(
                    registry,
                    database,
                    "archive.failing",
                    "1 if the last attempt to write the archive has failed.",
                    () -> archive.status().error() == null ? 0 : 1);
            addHealthMeters(registry, database, archive);
        }
    }

    private void addHealthMeters(MeterRegistry registry, HostedDatabase database, DatabaseArchive archive) {
        gauge(
                registry,
                database,
                "archive.damaged.objects",
                "Damaged or missing objects that the server has found.",
                () -> archive.status().verification().damage().size());
        gauge(
                registry,
                database,
                "archive.verification.age.seconds",
                "Time since the newest state was read back intact; +Inf if it never was.",
                () -> {
                    Instant verified = archive.status().verification().time();
                    return verified == null ? Double.POSITIVE_INFINITY : ageMs(verified) / 1e3;
                });
        gauge(
                registry,
                database,
                "archive.expiry.failing",
                "1 if the last attempt to delete expired objects has failed.",
                () -> archive.status().expiryError() == null ? 0 : 1);
        gauge(
                registry,
                database,
                "archive.other.branches",
                "Other servers that write to the archive, or have left changes there.",
                () -> archive.status().otherBranches().size());
        gauge(
                registry,
                database,
                "archive.store.misconfigured",
                "1 if a setting of the bucket needs a change.",
                () -> archive.status().advice() == null ? 0 : 1);
    }

    /** Adds a gauge, which is removed with the database's other meters. */
    private static void gauge(
            MeterRegistry registry, HostedDatabase database, String name, String help, Supplier<Number> value) {
        Gauge.builder("ibid.server." + name, value)
                .description(help)
                .tag("database", database.id())
                .register(registry);
    }

    /** Records a backup that was sent completely. This waits for the write lock of each of its databases. */
    void onBackup(Manifest manifest) {
        if (!isSingleServer) {
            return;
        }
        for (Manifest.Database backedUp : manifest.databases()) {
            HostedDatabase database = databases.hosted(backedUp.id());
            if (database != null) { // else it was dropped meanwhile
                lastBackups.of(database).record(new LastBackup.Entry(clock.instant(), backedUp.commit()));
            }
        }
    }

    public void send(Exchange exchange) {
        HostedDatabase database = exchange.database();
        LastBackup.Entry backup = lastBackups.of(database).get();
        DatabaseArchive.Status archive =
                archives == null ? null : archives.of(database).status();
        Stream<Finding> own = archive != null
                ? findingsOf(archive)
                : isSingleServer
                        ? Stream.concat(Stream.ofNullable(unprotected(database)), unprotectedOthers(exchange))
                        : Stream.empty();
        List<Finding> findings =
                Stream.concat(own, findingsElsewhere.apply(database)).toList();
        Instant verified = archive == null ? null : archive.verification().time();
        exchange.sendJson(
                200,
                Value.Struct.builder(6)
                        .put("monitored", Value.of(isSingleServer || archive != null || !findings.isEmpty()))
                        .put("recordsBackups", Value.of(isSingleServer))
                        .put("backupAgeMs", backup == null ? Value.NULL : Value.of(ageMs(backup.time())))
                        .put(
                                "archiveLagMs",
                                archive == null
                                        ? Value.NULL
                                        : Value.of(archive.lag().toMillis()))
                        .put("archiveVerificationAgeMs", verified == null ? Value.NULL : Value.of(ageMs(verified)))
                        .put(
                                "findings",
                                new Value.Array(findings.stream()
                                        .<Value>map(Finding::row)
                                        .toList()))
                        .build());
    }

    /** An operator who asks only the main database must learn what the others lack. Its keys do not see their names. */
    private Stream<Finding> unprotectedOthers(Exchange exchange) {
        if (!exchange.database().equals(databases.main())) {
            return Stream.empty();
        }
        List<String> ids = databases.all().stream()
                .filter(other -> !other.equals(exchange.database()) && unprotected(other) != null)
                .map(HostedDatabase::id)
                .sorted()
                .toList();
        String named =
                exchange.principal().role() == Role.OPERATOR ? String.join(", ", ids) : String.valueOf(ids.size());
        return ids.isEmpty()
                ? Stream.empty()
                : Stream.of(new Finding(
                        Cause.NO_ARCHIVE,
                        "This server has no archive, and other databases have commits that no backup has: " + named
                                + ". Only the operator key backs up all databases."));
    }

    private @Nullable Finding unprotected(HostedDatabase database) {
        LastBackup.Entry backup = lastBackups.of(database).get();
        long commits = database.open().publishedCommit() - (backup == null ? 0 : backup.commit());
        if (commits <= 0) {
            return null;
        }
        String exposed = backup == null
                ? "all its data: its folder has no record of a backup"
                : "the commits since its backup of " + backup.time().truncatedTo(ChronoUnit.SECONDS) + ": " + commits;
        return new Finding(Cause.NO_ARCHIVE, "This server has no archive, so a lost disk can lose " + exposed + ".");
    }

    /** Returns the faults of one archive, the most urgent one first. */
    public static Stream<Finding> findingsOf(DatabaseArchive.Status archive) {
        Stream.Builder<Finding> findings = Stream.builder();
        Stream.ofNullable(behind(archive)).forEach(findings);
        DatabaseArchive.Verification verification = archive.verification();
        for (String damage : verification.damage()) {
            findings.add(new Finding(
                    Cause.ARCHIVE_DAMAGED, "Some states cannot be restored from the archive: " + damage + "."));
        }
        for (String branch : archive.otherBranches()) {
            findings.add(
                    new Finding(Cause.ARCHIVE_FORKED, branch + " This server's branch is " + archive.branch() + "."));
        }
        if (archive.expiryError() != null) {
            findings.add(new Finding(
                    Cause.ARCHIVE_EXPIRY_FAILING,
                    "Expired data stays in the archive, erased data included (" + archive.expiryError() + ")."));
        }
        if (verification.isOverdue()) {
            findings.add(new Finding(
                    Cause.ARCHIVE_UNVERIFIED,
                    "The verification of the archive is overdue"
                            + (verification.error() == null ? "." : " (" + verification.error() + ").")));
        }
        if (archive.advice() != null) {
            findings.add(new Finding(Cause.ARCHIVE_STORE, "The archive's store needs a change: " + archive.advice()));
        }
        return findings.build();
    }

    /** An operator who asks only the main database must learn of damage in the others. Its keys do not see their names. */
    private Stream<Finding> damageOfOthers(HostedDatabase asked) {
        PerDatabase<DatabaseArchive> all = archives;
        if (all == null || !asked.equals(databases.main())) {
            return Stream.empty();
        }
        long damaged = databases.all().stream()
                .filter(other -> !other.equals(asked)
                        && !all.of(other).status().verification().damage().isEmpty())
                .count();
        return damaged == 0
                ? Stream.empty()
                : Stream.of(new Finding(
                        Cause.ARCHIVE_DAMAGED,
                        "Other databases of this server with a damaged archive: " + damaged + "."));
    }

    private static @Nullable Finding behind(DatabaseArchive.Status archive) {
        String failure = archive.error();
        if (failure == null && !ARCHIVE_LAG_MS.isExceededBy(archive.lag().toMillis())) {
            return null;
        }
        String lag = "The archive is " + archive.lag().toSeconds() + " s behind";
        return failure == null
                ? new Finding(Cause.ARCHIVE_BEHIND, lag + ".")
                : new Finding(Cause.ARCHIVE_BEHIND, lag + ", and cannot be written (" + failure + ").");
    }

    private long ageMs(Instant time) {
        return Math.max(0, Duration.between(time, clock.instant()).toMillis());
    }
}
