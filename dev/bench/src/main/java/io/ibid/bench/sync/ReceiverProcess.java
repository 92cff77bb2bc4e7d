package io.ibid.bench.sync;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.ChildJvm;
import io.ibid.bench.Folders;
import io.ibid.bench.side.PutSizes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A {@link Receiver}, usually with 256 MiB of heap, as its starter sees it. Confined to one thread. */
final class ReceiverProcess implements AutoCloseable {

    private static final String HEAP = "-Xmx256m";
    private static final int CLOCK_TRIES = 20;

    private final ChildJvm jvm;

    ReceiverProcess() throws IOException {
        this(HEAP);
    }

    /** @param heap a flag of the virtual machine */
    ReceiverProcess(String heap) throws IOException {
        jvm = new ChildJvm(Receiver.class, List.of(heap));
    }

    /** What a sync has cost: nanoseconds from the dialling to the last document, commits and syncs of the receiver. */
    record Synced(long nanos, long commits, long syncs) {}

    /** Opens a database in the folder, with one subscription for all orders. */
    void open(Path folder, String sender) {
        call("open " + folder + " " + sender);
    }

    /**
     * Dials, and waits until so many documents are visible.
     *
     * @throws BenchmarkFailure when a commit was acknowledged without an fsync of its own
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

    /** What an observer has received, and when by the receiver's clock. */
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

    /** The reference: reads the same documents from a socket and puts them into RocksDB; gives nanoseconds. */
    long raw(Path folder, int port, int documents, PutSizes sizes) throws IOException {
        String[] words = call("raw " + folder + " " + port + " " + documents + " " + sizes.documentKeyBytes() + " "
                + sizes.documentValueBytes() + " " + sizes.changeKeyBytes() + " " + sizes.changeValueBytes());
        Folders.delete(folder);
        return Long.parseLong(words[1]);
    }

    /**
     * Both processes must read one clock, else no time could be taken between them.
     *
     * @throws BenchmarkFailure when they do not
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
