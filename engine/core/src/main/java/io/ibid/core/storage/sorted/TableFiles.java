package io.ibid.core.storage.sorted;

import io.ibid.core.storage.file.DamageAlarm;
import io.ibid.core.storage.file.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Creates, opens and deletes the tables of a store. Thread-safe. */
final class TableFiles implements AutoCloseable {
    final Folder folder;
    final BlockCache cache;
    final boolean isDurable;
    final DamageAlarm alarm = new DamageAlarm();
    final SpareBuffer sealedBuffer = new SpareBuffer();
    final SpareBuffer plainBuffer = new SpareBuffer();

    private final StoreOptions options;
    private final AtomicLong lastNumber = new AtomicLong();
    private final AtomicInteger keptFiles = new AtomicInteger();
    private final Set<Table> open = new LinkedHashSet<>();
    private final Queue<Table> discarded = new ConcurrentLinkedQueue<>();
    private final Job deletion;

    TableFiles(Folder folder, StoreOptions options, boolean isDurable) {
        this.folder = folder;
        this.options = options;
        this.isDurable = isDurable;
        cache = new BlockCache(options);
        deletion = new Job(options.background(), this::deleteDiscarded);
    }

    /** Opens the tables that the manifest names. If all are there, deletes the others, which a crash has left. */
    List<Run> recover(Manifest manifest) throws IOException {
        Set<TableName> unclaimed = new TreeSet<>(TableName.in(folder));
        continueNumbersAfter(manifest);
        List<Run> runs = new ArrayList<>();
        for (Run.Descriptor run : manifest.runs()) {
            List<Table> tables = new ArrayList<>();
            for (Table.Descriptor table : run.tables()) {
                if (!unclaimed.remove(table.name())) {
                    throw Failures.damaged(folder, table.name().file(), "is missing");
                }
                tables.add(open(table));
            }
            runs.add(new Run(run.floor(), tables));
        }
        for (TableName orphan : unclaimed) {
            folder.deleteOrEmpty(orphan.file());
        }
        return runs;
    }

    /** Gives new tables numbers that neither the manifest nor a file has. */
    void continueNumbersAfter(Manifest manifest) throws IOException {
        long last = manifest.lastTable();
        for (TableName name : TableName.in(folder)) {
            last = Math.max(last, name.number());
        }
        lastNumber.set(last);
    }

    Table open(Table.Descriptor descriptor) throws IOException {
        String name = descriptor.name().file();
        TableHandle file = new TableHandle(folder, name, keptFiles);
        try {
            Table table = new Table(this, descriptor, file, options.cipher().forFile(name, descriptor.salt()));
            table.checkSalt();
            return register(table);
        } catch (RuntimeException | Error cause) {
            file.close();
            throw cause;
        }
    }

    /** Starts a table of new writes. */
    TableWriter create() throws IOException {
        long number = lastNumber.incrementAndGet();
        return new TableWriter(this, new TableName(number, number), options.cipher());
    }

    /** Starts the output of a merge. */
    TableWriter create(long recency) throws IOException {
        return new TableWriter(this, new TableName(recency, lastNumber.incrementAndGet()), options.cipher());
    }

    long lastNumber() {
        return lastNumber.get();
    }

    private synchronized Table register(Table table) {
        open.add(table);
        options.memory().reserve(table.residentBytes());
        return table;
    }

    /** Schedules the deletion of a table that no manifest names and no reader uses. Does not block. */
    void discard(Table table) {
        discarded.add(table);
        deletion.schedule(0);
    }

    synchronized void deleteDiscarded() {
        for (Table table = discarded.poll(); table != null; table = discarded.poll()) {
            String file = table.descriptor.name().file();
            try {
                if (open.contains(table)) {
                    close(table);
                    folder.delete(file);
                }
            } catch (IOException cause) {
                options.warnings()
                        .accept("Deleting the file " + file + " of the store " + folder
                                + " failed, and is left to the next opening: " + cause);
            }
        }
    }

    /** Closes a table that no version contains, and leaves its file. */
    synchronized void close(Table table) throws IOException {
        open.remove(table);
        options.memory().release(table.residentBytes());
        table.close();
    }

    @Override
    public synchronized void close() throws IOException {
        deletion.cancel();
        deleteDiscarded();
        for (Table table : new ArrayList<>(open)) {
            close(table);
        }
    }

    /**
     * Lends one array for a block, so that most reads allocate nothing. A thread that finds it in use gets a new one.
     * Thread-safe.
     */
    static final class SpareBuffer {
        private static final int BYTES = 5 << 10;

        private final AtomicReference<byte @Nullable []> spare = new AtomicReference<>();

        byte[] take(int length) {
            byte[] taken = length > BYTES ? null : spare.getAndSet(null);
            return taken != null ? taken : new byte[Math.max(BYTES, length)];
        }

        void giveBack(byte[] buffer) {
            if (buffer.length == BYTES) {
                spare.lazySet(buffer);
            }
        }
    }
}
