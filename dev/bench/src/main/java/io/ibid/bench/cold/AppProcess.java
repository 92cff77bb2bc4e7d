package io.ibid.bench.cold;

import io.ibid.bench.ChildJvm;
import io.ibid.bench.ProcessCounters;
import io.ibid.bench.StoreVariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * An {@link App} in a fresh JVM, by default without flags for the heap, the collector or the compilers. Confined to one
 * thread.
 */
final class AppProcess implements AutoCloseable {
    /** The merges count as finished when the process writes less than {@link #QUIET_BYTES} in this time. */
    private static final long QUIET_MS = 2_000;

    private static final long QUIET_BYTES = 64 << 10;

    private final ChildJvm jvm;

    AppProcess(Path folder, StoreVariant store, List<String> jvmOptions) throws IOException {
        jvm = new ChildJvm(AppClassPath.find(), App.class, jvmOptions, folder, store);
    }

    long call(String command) {
        return call(command, "");
    }

    long call(String command, Object argument) {
        return Long.parseLong(jvm.call(command + " " + argument));
    }

    /** Reads the next number that the application prints. */
    long read() {
        return Long.parseLong(jvm.readLine());
    }

    /**
     * Closes the database once the store has nothing left to write. The process keeps running, so that it can be
     * measured.
     */
    void closeDatabaseAfterMerges() throws IOException, InterruptedException {
        double written;
        do {
            written = counters().writtenBytes();
            Thread.sleep(QUIET_MS);
        } while (counters().writtenBytes() - written >= QUIET_BYTES);
        call("close");
    }

    ProcessCounters counters() {
        return new ProcessCounters(jvm.pid());
    }

    double cpuMs() {
        return jvm.processorTime().toNanos() / 1e6;
    }

    @Override
    public void close() {
        jvm.close();
    }
}
