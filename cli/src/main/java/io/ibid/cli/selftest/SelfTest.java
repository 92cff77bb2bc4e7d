package io.ibid.cli.selftest;

import io.ibid.cli.selftest.CheckResult.Verdict;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.runtime.version.Release;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.FileErrors;
import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Runs every check in a scratch folder, prints the results, and removes the folder. Used once. */
public final class SelfTest {
    /** A check takes seconds. This limit ends one that hangs, as on a lost network drive or behind a firewall. */
    private static final Duration CHECK_LIMIT = Duration.ofMinutes(2);

    private final Path scratch;
    private final PrintWriter out;
    private final boolean isJson;
    private final List<CheckResult> results = new ArrayList<>();

    /** @param parent an existing folder, whose files are neither read nor changed */
    public SelfTest(Path parent, PrintWriter out, boolean isJson) {
        this.scratch = createScratch(parent.toAbsolutePath().normalize());
        this.out = out;
        this.isJson = isJson;
    }

    private static Path createScratch(Path parent) {
        try {
            // No database id begins with a dot, so a server in the parent does not take the folder for a database.
            return Files.createTempDirectory(parent, ".ibid-self-test-");
        } catch (IOException e) {
            throw CommandFailure.failure("cannot create a scratch folder in " + parent + ": " + FileErrors.reason(e)
                    + "; name a writable folder with --data");
        }
    }

    /** Returns whether no check has failed. */
    public boolean run() throws InterruptedException {
        try {
            printText(system());
            printText("Testing in " + scratch);
            DiskChecks disk = new DiskChecks(scratch);
            check(Check.FSYNC, null, disk::fsync);
            check(Check.RENAMES, null, disk::renames);
            for (StoreKind store : StoreKind.values()) {
                checkStore(store);
            }
        } finally {
            check(Check.CLEANUP, null, this::removeScratch);
        }
        long failures = results.stream().filter(CheckResult::hasFailed).count();
        printSummary(failures);
        return failures == 0;
    }

    private void checkStore(StoreKind store) throws InterruptedException {
        StoreChecks checks = new StoreChecks(scratch, store);
        if (check(Check.OPEN, store, checks::open) == Verdict.OK) {
            check(Check.LOCKS, store, checks::locks);
            check(Check.KILLS, store, checks::kills);
            check(Check.SYNC, store, checks::sync);
            check(Check.ENCRYPTION, store, checks::encryption);
        }
    }

    private String removeScratch() {
        FileTree.delete(scratch);
        Check.require(Files.notExists(scratch), "cannot remove " + scratch);
        return "removed the scratch folder";
    }

    private Verdict check(Check check, @Nullable StoreKind store, Callable<String> body) throws InterruptedException {
        CheckResult result = attempt(check, store, body, CHECK_LIMIT);
        results.add(result);
        result.lines().forEach(this::printText);
        return result.verdict();
    }

    static CheckResult attempt(Check check, @Nullable StoreKind store, Callable<String> body, Duration limit)
            throws InterruptedException {
        FutureTask<String> task = new FutureTask<>(body);
        Thread.ofPlatform().name("ibid-self-test").daemon().start(task);
        try {
            return new CheckResult(check, store, Verdict.OK, task.get(limit.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException hung) {
            return new CheckResult(
                    check, store, Verdict.FAILED, "no result within " + Count.duration(limit.toMillis()));
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            Verdict verdict = store != null && isAbsentAndUnused(store, cause) ? Verdict.SKIPPED : Verdict.FAILED;
            String message = cause instanceof RuntimeException ? cause.getMessage() : null;
            return new CheckResult(check, store, verdict, message == null ? cause.toString() : message);
        } finally {
            task.cancel(true);
        }
    }

    /** Returns whether this machine lacks the store's library, and its user has already chosen the other store. */
    private static boolean isAbsentAndUnused(StoreKind store, Throwable failure) {
        return failure instanceof IbidException known
                && known.code() == ErrorCode.SDK_UNSUPPORTED
                && StoreKind.chosenOr(DatabaseOptions.peer(null, Ledger.DATABASE_ID), store) != store;
    }

    private void printSummary(long failures) {
        if (isJson) {
            out.println(Printable.json(Value.Struct.builder()
                    .put("healthy", Value.of(failures == 0))
                    .put("system", Value.of(system()))
                    .put(
                            "checks",
                            new Value.Array(
                                    results.stream().map(CheckResult::toValue).toList()))
                    .build()));
        } else if (failures == 0) {
            out.println("All is well. Only a power cut can show whether the disk keeps what it has confirmed.");
        } else {
            out.println(failures + " of " + Count.of(results.size(), "check") + " failed.");
        }
    }

    private void printText(String line) {
        if (!isJson) {
            out.println(line);
        }
    }

    private static String system() {
        return "Ibid %s on %s %s, %s, Java %s"
                .formatted(
                        Release.VERSION,
                        System.getProperty("os.name"),
                        System.getProperty("os.version"),
                        System.getProperty("os.arch"),
                        Runtime.version());
    }
}
