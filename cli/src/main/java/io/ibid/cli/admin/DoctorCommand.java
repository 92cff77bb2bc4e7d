package io.ibid.cli.admin;

import static io.ibid.core.threshold.SyncThreshold.DOCTOR_PATIENCE_MS;
import static io.ibid.core.threshold.SyncThreshold.DOCTOR_TIMEOUT_MS;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.client.HttpStatementClient;
import io.ibid.cli.client.StatementClient;
import io.ibid.cli.mesh.Findings;
import io.ibid.cli.options.FormatOption;
import io.ibid.cli.options.ServerChoice;
import io.ibid.cli.selftest.SelfTest;
import io.ibid.cli.terminal.Console;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.Watchdog;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ./ibid doctor}: prints {@code system:sync_diagnosis} of a running peer or server, and a server's backup status, or runs the {@link SelfTest}. */
@Command(
        name = "doctor",
        description = {
            "Say why a running peer or server does not sync, what a server's lost disk would lose, and what to do about it.",
            "With --self-test, check that Ibid works on this machine and disk.",
            "Exit code: 0 if all is well, 1 if it found a cause, 3 if it could not ask or start."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  ./ibid doctor --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid doctor --self-test --data /var/lib/ibid"
        })
public final class DoctorCommand implements Callable<Integer> {
    private static final int HEALTHY = 0;
    private static final int FOUND_CAUSE = 1;
    private static final int REQUEST_FAILED = 3;

    private static final long RETRY_MS = 250;

    private static final String VERIFICATION_AGE = "archiveVerificationAgeMs";

    @Mixin
    private ServerChoice server = new ServerChoice();

    @Option(names = "--database", paramLabel = "ID", description = "The database id. Default: the server's database.")
    private @Nullable String database;

    @Option(
            names = "--ignore",
            paramLabel = "CAUSE",
            split = ",",
            description = "Leave out a cause that is intended, such as sync_scope. Repeatable.")
    private List<Cause> ignored = List.of();

    @Option(
            names = "--self-test",
            description = "Try locks, renames, kills, encryption, a sync and fsyncs on this machine. Needs no server.")
    private boolean isSelfTest;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "For --self-test: a folder on the disk to test. Its files are not touched. Default: the current folder.")
    private @Nullable Path data;

    @Mixin
    private FormatOption format = new FormatOption();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        return isSelfTest ? testMachine() : diagnose();
    }

    private int testMachine() throws InterruptedException {
        for (String option : List.of("--url", "--api-key", "--ca", "--database", "--ignore")) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw CommandFailure.usage(option + " cannot be used with --self-test, which checks this machine");
            }
        }
        try {
            Path parent = data == null ? Path.of("") : data;
            return new SelfTest(parent, spec.commandLine().getOut(), format.isJson()).run() ? HEALTHY : FOUND_CAUSE;
        } catch (CommandFailure failure) {
            Console.error(spec.commandLine().getErr(), String.valueOf(failure.getMessage()));
            return REQUEST_FAILED;
        }
    }

    private int diagnose() throws InterruptedException {
        if (data != null) {
            throw CommandFailure.usage(
                    "--data can only be used with --self-test; the command check examines a database");
        }
        ApiClient api = server.connect(database);
        Watchdog timeout = new Watchdog(DOCTOR_TIMEOUT_MS, api::close);
        try (timeout;
                StatementClient client = new HttpStatementClient(api)) {

            Findings ofSync = settledFindings(client);
            Value.Struct backups = backupStatus(api);
            Findings findings = ofSync.plus(api.getIfAvailable("connector-diagnosis"))
                    .plus(backups)
                    .without(ignored);
            print(findings, backups, client, spec.commandLine().getOut());
            return findings.rows().isEmpty() ? HEALTHY : FOUND_CAUSE;
        } catch (CommandFailure | IbidException failure) {
            Console.error(
                    spec.commandLine().getErr(),
                    timeout.hasExpired()
                            ? api.origin() + " did not respond within " + Count.duration(DOCTOR_TIMEOUT_MS.value())
                            : String.valueOf(failure.getMessage()));
            return REQUEST_FAILED;
        }
    }

    /** Reads the findings, and waits for a limited time while a peer that has just started is still connecting. */
    private Findings settledFindings(StatementClient client) throws InterruptedException {

        for (long waitedMs = 0; ; waitedMs += RETRY_MS) {
            Findings findings = Findings.read(client).without(ignored);
            if (!findings.has(Cause.CONNECTING) || DOCTOR_PATIENCE_MS.isReachedBy(waitedMs)) {
                return findings;
            }
            Thread.sleep(RETRY_MS);
        }
    }

    /** Returns null for a peer, and for a cluster without an archive. */
    private static Value.@Nullable Struct backupStatus(ApiClient api) {
        Value.Struct status = api.getIfAvailable("backup-status");
        return status != null && Value.of(true).equals(status.get("monitored")) ? status : null;
    }

    private void print(Findings findings, Value.@Nullable Struct backups, StatementClient client, PrintWriter out) {
        UpstreamStatus upstream = UpstreamStatus.read(client);
        if (format.isJson()) {
            Value.Struct.Builder report = Value.Struct.builder()
                    .put("healthy", Value.of(findings.rows().isEmpty()))
                    .put("findings", findings.toValue())
                    .put("upstream", upstream.toValue());
            if (backups != null) {
                List.of("archiveLagMs", "backupAgeMs").forEach(name -> report.put(name, backups.get(name)));
                report.put(VERIFICATION_AGE, Objects.requireNonNullElse(backups.get(VERIFICATION_AGE), Value.NULL));
            }
            out.println(Printable.json(report.build()));
            return;
        }
        if (findings.rows().isEmpty()) {
            int connected = client.rows("SELECT _id FROM system:sync_peers WHERE status = 'Connected'")
                    .size();
            out.println("All is well: no problem found, " + Count.of(connected, "remote peer") + " connected.");
        } else {
            findings.lines(Console.columns()).forEach(out::println);
        }
        upstream.print(out);
        if (backups != null) {
            String archive = backups.get("archiveLagMs") instanceof Value.Int(long ms) ? span(ms) + " behind" : "none";
            String backup = backups.get("backupAgeMs") instanceof Value.Int(long ms) ? span(ms) + " ago" : "none";
            out.println("Archive: " + archive + "." + verification(backups)
                    + (Value.of(false).equals(backups.get("recordsBackups")) ? "" : " Last backup: " + backup + "."));
        }
    }

    private static String verification(Value.Struct backups) {
        if (backups.get(VERIFICATION_AGE) instanceof Value.Int(long ms)) {
            return " Last verified: " + span(ms) + " ago.";
        }
        return backups.get("archiveLagMs") instanceof Value.Int ? " Last verified: never." : "";
    }

    static String span(long milliseconds) {
        long hours = Duration.ofMillis(milliseconds).toHours();
        return hours < 2 ? Count.duration(milliseconds) : Count.of(hours, "hour");
    }
}
