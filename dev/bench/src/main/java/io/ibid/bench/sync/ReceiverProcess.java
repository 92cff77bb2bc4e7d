package io.ibid.bench.sync;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.ChildJvm;
import io.ibid.bench.Folders;
import io.ibid.bench.side.PutSizes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The parent's handle on a {@link Receiver}, which has 256 MiB of heap. Confined to one thread. */
final class ReceiverProcess implements AutoCloseable {

    private static final String HEAP = "-Xmx256m";
    private static final int CLOCK_TRIES = 20;

    private final ChildJvm jvm;

    ReceiverProcess() throws IOException {
        jvm = new ChildJvm(Receiver.class, List.of(HEAP));
    }

    /** The cost of a sync: the nanoseconds from dialing to the last document, and the receiver's commits and fsyncs. */
    record Synced(long nanos, long commits, long syncs) {}

    /** Opens a database in the folder, with one subscription for all orders. */
    void open(Path folder, String sender) {
        call("open " + folder + " " + sender);
    }

    /**
     * Dials, and waits until the given number of documents is visible.
     *
     * @throws BenchmarkFailure if a commit was acknowledged without an fsync of its own
     */
    Synced sync(int documents) {
        String[] words = call("sync " + documents);
        Synced synced = new Synced(Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]));
        if (synced.syncs() < synced.commits()) {
            throw new BenchmarkFailure(
                    "the receiver acknowledged " + synced.commits() + " commits with " + synced.syncs() + " fsyncs");
        }
        return synced;
    }

    /** Dials. */
    void start() {
        call("start");
    }

    /** Ends the session. */
    void stop() {
        call("stop");
    }

    void observe(List<String> ids) {
        call("observe " + String.join(" ", ids));
        for (int i = 0; i < ids.size(); i++) {
            saw();
        }
    }

    /** A value that an observer has received, and its arrival time by the receiver's clock. */
    record Saw(long value, long nanos) {}

    /** Waits for the next report of an observer. */
    Saw saw() {
        String[] words = words(jvm.readLine(), "saw");
        return new Saw(Long.parseLong(words[1]), Long.parseLong(words[2]));
    }

    void close(Path folder) throws IOException {
        call("close");
        Folders.delete(folder);
    }

    /** Runs the reference, which reads the same documents from a socket into RocksDB, and returns the nanoseconds. */
    long raw(Path folder, int port, int documents, PutSizes sizes) throws IOException {
        String[] words = call("raw " + folder + " " + port + " " + documents + " " + sizes.documentKeyBytes() + " "
                + sizes.documentValueBytes() + " " + sizes.changeKeyBytes() + " " + sizes.changeValueBytes());
        Folders.delete(folder);
        return Long.parseLong(words[1]);
    }

    /**
     * Checks that both processes read the same clock, without which no time could be measured between them.
     *
     * @throws BenchmarkFailure if they do not
     */
    void checkClock() {
        for (int i = 0; i < CLOCK_TRIES; i++) {
            long before = System.nanoTime();
            long there = Long.parseLong(call("clock")[1]);
            if (there < before || there > System.nanoTime()) {
                throw new BenchmarkFailure("this system's processes do not share a clock");
            }
        }
    }

    private String[] call(String command) {
        return words(jvm.call(command), "ok");
    }

    private static String[] words(String line, String expectedFirst) {
        String[] words = line.split(" ");
        if (!words[0].equals(expectedFirst)) {
            throw new BenchmarkFailure("the receiver has responded with: " + line);
        }
        return words;
    }

    @Override
    public void close() {
        jvm.close();
    }
}
