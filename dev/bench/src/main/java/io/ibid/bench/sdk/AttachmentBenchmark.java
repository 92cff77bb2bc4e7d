package io.ibid.bench.sdk;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.ChildJvm;
import io.ibid.bench.Folders;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measures the transfer of an attachment between two peers over loopback, in a process with 64 MiB of heap, from the
 * call of {@code fetchAttachment} until the data is complete, durable and verified. The reference is one thread that
 * reads a socket, hashes and writes a file without an fsync, while another sends the same bytes from a file.
 *
 * <p>Ibid always fsyncs the file, at the end and once in between. The work is therefore equal only where an fsync is
 * free, so the goal applies to a file system in memory, and a second row shows the time on the disk. A machine without
 * enough memory has only the disk's row, which then has the goal.
 */
record AttachmentBenchmark(String name, long bytes) implements Benchmark {
    private static final double RATIO_GOAL = 0.6;
    private static final Path MEMORY = Path.of("/dev/shm");

    /** The file, its copy at each end, the copy of the reference, and one to spare. */
    private static final int COPIES = 5;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        List<Measurement> measurements = new ArrayList<>();
        Path memory = memory();
        if (memory != null) {
            try {
                measurements.add(compare(settings, memory, "bare-loopback", RATIO_GOAL));
            } finally {
                Folders.delete(memory);
            }
        }
        measurements.add(compare(settings, settings.folder(), "bare, ours synced", memory == null ? RATIO_GOAL : null));
        return measurements;
    }

    /** Returns a folder where an fsync costs nothing, or null if the machine has none with space for the copies. */
    private @Nullable Path memory() throws IOException {
        boolean hasSpace = Files.isDirectory(MEMORY)
                && Files.getFileStore(MEMORY).type().equals("tmpfs")
                && Files.getFileStore(MEMORY).getUsableSpace() > COPIES * bytes;
        return hasSpace ? Files.createTempDirectory(MEMORY, "ibid-bench-") : null;
    }

    private Measurement compare(Settings settings, Path folder, String reference, @Nullable Double goal)
            throws IOException, InterruptedException {
        try (ChildJvm work = new ChildJvm(AttachmentWork.class, List.of("-Xmx64m"), folder, bytes)) {
            Rounds.Side fetch = slice -> Double.parseDouble(work.call("fetch"));
            Rounds.Side bare = slice -> Double.parseDouble(work.call("bare"));
            return Rounds.take(settings, 1, Better.HIGHER, List.of(fetch, bare))
                    .compare(name, reference, 1, "MB/s", Better.HIGHER, goal);
        }
    }
}
