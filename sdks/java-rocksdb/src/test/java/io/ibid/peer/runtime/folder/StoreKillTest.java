package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.engine.Profile;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.testkit.Command;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real kills of a process that writes to a store, with tiny thresholds in three rounds of four. */
@Tag("slow")
final class StoreKillTest {

    private static final String SYNCED = "synced ";
    private static final int KEYS = 10;

    /** Each round reads all batches of the folder. */
    private static final int ROUNDS_PER_FOLDER = 20;

    /** Values are large enough that some are flushed to table files now and then, and must not be replayed. */
    private static final int VALUE_BYTES = 2_000;

    @TempDir
    Path folder;

    /** A kind of folder in which a process is killed, and the number of kills. */
    enum Setup {
        ROCKSDB(StoreKind.ROCKSDB, 60),
        SORTED_FILES(StoreKind.SORTED_FILES, 100),
        ENCRYPTED(StoreKind.SORTED_FILES, 100);

        private final StoreKind kind;
        private final int longRounds;

        Setup(StoreKind kind, int longRounds) {
            this.kind = kind;
            this.longRounds = longRounds;
        }

        Storage open(Path folder) {
            DatabaseOptions options = kind.chosenIn(DatabaseOptions.peer(folder, "t"))
                    .encryptedWith(
                            this == ENCRYPTED
                                    ? new EncryptionKey(
                                            JcaProvider.INSTANCE,
                                            "a key of thirty-two bytes, to go".getBytes(StandardCharsets.US_ASCII))
                                    : null);
            try (DatabaseDirectory.Lock lock = DatabaseDirectory.lock(options)) {
                return DatabaseDirectory.engine(options).open(folder.resolve(DatabaseDirectory.STORE), Profile.SMALL);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Setup.class)
    void a_kill_keeps_every_synced_batch_whole(Setup setup) throws IOException, InterruptedException {
        Random random = new Random(1);
        int rounds = Boolean.getBoolean("ibid.long") ? setup.longRounds : 3;
        int acknowledged = 0;
        for (int round = 0; round < rounds; round++) {
            if (round % ROUNDS_PER_FOLDER == 0) {
                FileTree.delete(folder);
                acknowledged = 0;
            }
            acknowledged = Math.max(acknowledged, writeUntilKilled(setup, round, 50 + random.nextInt(300)));
            try (Storage storage = setup.open(folder);
                    Snapshot snapshot = storage.snapshot()) {
                for (int batch = 1; batch <= acknowledged; batch++) {
                    assertThat(keysOf(snapshot, batch)).as("batch %d", batch).isEqualTo(KEYS);
                }
                int unacknowledged = acknowledged + 1;
                while (keysOf(snapshot, unacknowledged) == KEYS) {
                    unacknowledged++;
                }
                assertThat(keysOf(snapshot, unacknowledged)).isZero();
                assertThat(moving(snapshot))
                        .as("the entry that moves with each batch, replayed once")
                        .containsExactly(unacknowledged - 1);
            }
        }
    }

    /** Returns the newest batch that the child reported as durable. */
    private int writeUntilKilled(Setup setup, int round, int millis) throws IOException, InterruptedException {
        Process child = Command.java(Writer.class, "-ea", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
                .arguments(folder, setup, round)
                .errorsTo(ProcessBuilder.Redirect.INHERIT)
                .start();
        int newest = 0;
        try (BufferedReader lines = child.inputReader(StandardCharsets.US_ASCII)) {
            long end = Long.MAX_VALUE;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.startsWith(SYNCED)) {
                    continue;
                }
                newest = Integer.parseInt(line.substring(SYNCED.length()));
                if (end == Long.MAX_VALUE) {
                    end = System.nanoTime() + millis * 1_000_000L;
                } else if (System.nanoTime() > end) {
                    // Process.destroyForcibly would close the stream and lose the child's earlier output.
                    child.toHandle().destroyForcibly();
                }
            }
        } finally {
            child.destroyForcibly().waitFor();
        }
        assertThat(child.exitValue()).as("the child ended by SIGKILL").isEqualTo(137);
        assertThat(newest).as("the child wrote something").isPositive();
        return newest;
    }

    private static int keysOf(Snapshot snapshot, int batch) {
        int present = 0;
        for (int i = 0; i < KEYS; i++) {
            if (Arrays.equals(snapshot.get(key(batch, i)), value(batch, i))) {
                present++;
            }
        }
        return present;
    }

    private static List<Integer> moving(Snapshot snapshot) {
        List<Integer> found = new ArrayList<>();
        try (Cursor cursor = snapshot.scan(movingKey(0), movingKey(-1), false)) {
            while (cursor.next()) {
                found.add(ByteBuffer.wrap(cursor.key()).getInt(1));
            }
        }
        return found;
    }

    private static byte[] movingKey(int batch) {
        return ByteBuffer.allocate(5).put((byte) 'M').putInt(batch).array();
    }

    private static byte[] key(int batch, int number) {
        return ByteBuffer.allocate(8).putInt(batch).putInt(number).array();
    }

    private static byte[] value(int batch, int number) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom((long) batch * KEYS + number).nextBytes(value);
        return value;
    }

    /** The child process, which writes, fsyncs and reports each batch until it is killed. */
    static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) {
            int round = Integer.parseInt(arguments[2]);
            if (round % 4 != 0) {
                Tuning.tiny(round).install();
            }
            // Never closed: the process is killed.
            Storage storage = Setup.valueOf(arguments[1]).open(Path.of(arguments[0]));
            boolean mixesBulkWrites = round % 2 == 1;
            int number = 1;
            try (Snapshot snapshot = storage.snapshot()) {
                while (keysOf(snapshot, number) > 0) {
                    number++;
                }
            }
            while (true) {
                if (mixesBulkWrites && number % 3 == 0) {
                    writeInBulk(storage, number);
                } else {
                    write(storage, number);
                }
                storage.sync();
                System.out.println(SYNCED + number);
                number++;
            }
        }

        private static void write(Storage storage, int number) {
            Batch batch = values(number, 0, KEYS);
            if (number > 1) {
                batch.removeOnce(movingKey(number - 1));
            }
            batch.put(movingKey(number), new byte[0]);
            storage.write(batch);
        }

        private static void writeInBulk(Storage storage, int number) {
            try (BulkWrite bulk = storage.startBulkWrite(Long.MAX_VALUE)) {
                Batch first = values(number, 0, KEYS / 2);
                first.remove(movingKey(number - 1));
                bulk.add(first);
                Batch second = values(number, KEYS / 2, KEYS);
                second.put(movingKey(number), new byte[0]);
                bulk.add(second);
                bulk.commit();
            }
        }

        private static Batch values(int number, int from, int to) {
            Batch batch = new Batch();
            for (int i = from; i < to; i++) {
                batch.put(key(number, i), value(number, i));
            }
            return batch;
        }
    }
}
