package io.ibid.cli.data;

import io.ibid.cli.terminal.ProgressBar;
import io.ibid.cluster.archive.RestoreListener;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Shows the progress of a restore on stderr: as a bar on a terminal, and otherwise as a line every few seconds. */
final class RestoreProgress implements RestoreListener, AutoCloseable {
    private static final long LINE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private record Shown(String database, Step step, ProgressBar bar) {}

    private final PrintWriter err;
    private final boolean isTerminal;

    private @Nullable Shown shown;
    private long printedNs = System.nanoTime();

    RestoreProgress(PrintWriter err, boolean isTerminal) {
        this.err = err;
        this.isTerminal = isTerminal;
    }

    @Override
    public void onProgress(String database, Step step, long done, long total) {
        if (isTerminal) {
            if (shown == null || shown.step() != step || !shown.database().equals(database)) {
                shown = new Shown(database, step, new ProgressBar(err, describe(database, step), true));
            }
            shown.bar().update(done, total, 0);
        } else if (System.nanoTime() - printedNs >= LINE_INTERVAL_NS) {
            printedNs = System.nanoTime();
            err.println(describe(database, step) + (total > 0 ? ": " + 100 * done / total + " %" : ""));
            err.flush();
        }
    }

    private static String describe(String database, Step step) {
        return switch (step) {
            case DOWNLOAD -> "downloading the base of " + database;
            case LOAD -> "loading the base of " + database;
            case REPLAY -> "replaying the writes of " + database;
            case CHECK -> "checking " + database;
            case VERIFY -> "reading the segments of " + database;
        };
    }

    @Override
    public void close() {
        if (shown != null) {
            shown.bar().clear();
        }
    }
}
