package io.ibid.bench.cold;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.ChildProgram;
import io.ibid.bench.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A sender with a loaded database and a receiver with an empty one, both in fresh JVMs. Confined to one thread. */
final class AppPair implements AutoCloseable {
    private final Path receiverFolder;
    private final AppProcess sender;
    private final AppProcess receiver;

    /** @param loaded the sender's database; the receiver's is made beside it, with the same store */
    AppPair(LoadedFolder loaded, List<String> receiverOptions) throws IOException {
        this(loaded, List.of(), receiverOptions);
    }

    AppPair(LoadedFolder loaded, List<String> senderOptions, List<String> receiverOptions) throws IOException {
        receiverFolder =
                Files.createTempDirectory(loaded.path().toAbsolutePath().getParent(), "receiver");
        sender = new AppProcess(loaded.path(), loaded.store(), senderOptions);
        receiver = new AppProcess(receiverFolder, loaded.store(), receiverOptions);
    }

    /** The cost of a first sync. The processor time is that of both sides, and the memory is the receiver's peak. */
    record Cost(double wallMs, double cpuMs, double residentMib) {}

    /** Measures from the receiver's {@code sync.start()} until a query there counts all documents. */
    Cost firstSync(int documents) throws IOException {
        int port = ChildProgram.freePort();
        sender.call("listen", port);
        receiver.call("subscribe");
        if (receiver.call("count") != 0) {
            throw new BenchmarkFailure("the receiver has documents before its first sync");
        }
        double cpuBeforeMs = cpuMs();
        long startedNs = System.nanoTime();
        receiver.call("connect", port);
        long received = receiver.call("await", documents);
        Cost cost = new Cost(
                (System.nanoTime() - startedNs) / 1e6,
                cpuMs() - cpuBeforeMs,
                receiver.counters().peakResidentMib());
        if (received != documents) {
            throw new BenchmarkFailure("the receiver has " + received + " documents instead of " + documents);
        }
        return cost;
    }

    /** Runs the first sync, and returns the longest time of a durable insert at the receiver meanwhile. */
    double longestWriteMsDuringFirstSync(int documents) throws IOException {
        int port = ChildProgram.freePort();
        sender.call("listen", port);
        receiver.call("subscribe");
        receiver.call("write", 0); // the first write of a process loads classes
        receiver.call("connect", port);
        return receiver.call("write", documents) / 1e3;
    }

    AppProcess sender() {
        return sender;
    }

    AppProcess receiver() {
        return receiver;
    }

    double cpuMs() {
        return sender.cpuMs() + receiver.cpuMs();
    }

    @Override
    public void close() throws IOException {
        try (sender) {
            receiver.close();
        }
        Folders.delete(receiverFolder);
    }
}
