package io.ibid.bench.sync;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Measures the time from a statement that changes one field until an observer in the other process is notified,
 * including the fsyncs of both ends. A pause without traffic follows each change, so batching cannot improve the
 * result. A longer pause makes the processor's caches colder, for Ibid and for the disk's driver alike, so the disk
 * alone is measured after the same pauses.
 */
record UpdateLatencyBenchmark(String name, int documents) implements Benchmark {

    private static final int PAUSE_MS_MAX = 20;
    private static final int SLICES = 3;
    private static final int UPDATES = 20;
    private static final int OBSERVED = 20;
    /** After 5,000 updates, much of the code that runs once per update had not yet reached the optimizing compiler. */
    private static final int WARM_UPDATES = 8_000;

    private static final double GOAL_DISK_SYNCS = 2;
    private static final double GOAL_EXTRA_MS = 1;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Path folder = settings.folder();
        try (Sender sender = new Sender(folder.resolve("sender"), documents);
                ReceiverProcess receiver = new ReceiverProcess();
                DiskSync disk = new DiskSync(folder.resolve("disk"))) {
            receiver.open(folder.resolve("receiver"), sender.address());
            receiver.sync(documents);
            receiver.checkClock();
            receiver.observe(sender.ids().subList(0, OBSERVED));
            Course course = new Course(sender, receiver, disk);
            if (settings.warms()) {
                course.warmUp();
            }
            Rounds rounds = Rounds.take(
                    settings, SLICES, Better.LOWER, List.of(slice -> course.ours(), slice -> course.disk()));
            sender.checkDurability();
            double bound = GOAL_DISK_SYNCS * rounds.median(1) + GOAL_EXTRA_MS;
            return List.of(rounds.bounded(name, "disk-sync", 1, "ms", Better.LOWER, bound));
        }
    }

    /** Runs the rounds. The values count up, so that each is seen once. */
    private static final class Course {
        private final Sender sender;
        private final ReceiverProcess receiver;
        private final DiskSync disk;
        private final Random random = new Random(5);
        private long value;
        private List<Long> diskNanos = new ArrayList<>();

        Course(Sender sender, ReceiverProcess receiver, DiskSync disk) {
            this.sender = sender;
            this.receiver = receiver;
            this.disk = disk;
        }

        /** Warms up both ends, so that they run compiled code, as in a database that is in use. */
        void warmUp() throws IOException {
            for (int i = 0; i < WARM_UPDATES; i++) {
                update();
            }
        }

        /** Returns the nanoseconds from the call of the statement until the observer is notified. */
        private long update() throws IOException {
            value++;
            long start = System.nanoTime();
            sender.update(sender.ids().get(random.nextInt(OBSERVED)), "counter", Value.of(value));

            ReceiverProcess.Saw saw = receiver.saw();
            if (saw.value() != value) {
                throw new BenchmarkFailure("an observer saw " + saw.value() + " instead of " + value);
            }
            return saw.nanos() - start;
        }

        /**
         * Returns the median milliseconds of several updates. The disk alone is measured between them, after the same
         * pauses.
         */
        double ours() throws IOException, InterruptedException {
            List<Long> nanos = new ArrayList<>();
            for (int i = 0; i < UPDATES; i++) {
                Thread.sleep(random.nextInt(1, PAUSE_MS_MAX));
                diskNanos.add(disk.once());
                Thread.sleep(random.nextInt(1, PAUSE_MS_MAX));
                nanos.add(update());
            }
            return Rounds.medianMicros(nanos) / 1e3;
        }

        double disk() {
            double millis = Rounds.medianMicros(diskNanos) / 1e3;
            if (diskNanos.size() > SLICES * UPDATES) {
                diskNanos = new ArrayList<>(diskNanos.subList(UPDATES, diskNanos.size()));
            }
            return millis;
        }
    }

    /** Measures the disk alone, with one block written into a preallocated file, and fdatasync. */
    private static final class DiskSync implements AutoCloseable {

        private static final int FILE_BYTES = 4 << 20;
        private static final int BLOCK_BYTES = 4 << 10;

        private final FileChannel channel;
        private final ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_BYTES);
        private long writes;

        DiskSync(Path file) throws IOException {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            channel.write(ByteBuffer.allocate(FILE_BYTES), 0);
            channel.force(true);
        }

        /** Writes and fsyncs once, and returns the nanoseconds. */
        long once() throws IOException {
            long position = writes++ * BLOCK_BYTES % FILE_BYTES;
            long start = System.nanoTime();
            block.clear();
            channel.write(block, position);
            channel.force(false);
            return System.nanoTime() - start;
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
