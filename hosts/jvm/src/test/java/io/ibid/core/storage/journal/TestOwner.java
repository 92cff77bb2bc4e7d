package io.ibid.core.storage.journal;

import io.ibid.core.storage.file.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** A minimal owner of a journal. It keeps entries in memory, and flushes them to durable storage sooner or later. */
final class TestOwner implements Journal.Owner, Journal.Lengths {

    private record Line(int number, long position) {}

    private final Folder folder;
    private final long fileBytes;
    private final List<Line> lines = new ArrayList<>();
    /** The number of flushed entries and their end position, which survive a power cut. */
    private int safe;

    private final Map<String, Long> lengths = new TreeMap<>();
    private long flushed;
    private long syncedEnd;
    Journal journal;

    TestOwner(Folder folder, long fileBytes) {
        this.folder = folder;
        this.fileBytes = fileBytes;
    }

    void open() throws IOException {
        journal = new Journal(folder, fileBytes, this);
        if (!journal.recover((entry, position) -> record(ByteBuffer.wrap(entry).getInt(), position))) {
            settleAll();
        }
    }

    private void record(int number, long position) {
        lines.add(new Line(number, position));
    }

    /** Appends the next number, in an entry of any length. */
    void write(Random random) throws IOException {
        int most = random.nextInt(40) == 0 ? 150_000 : random.nextInt(5) == 0 ? 3_000 : 300;
        int number = lines.size();
        byte[] entry = new byte[4 + random.nextInt(most)];
        random.nextBytes(entry);
        ByteBuffer.wrap(entry).putInt(number);
        journal.append(entry, position -> record(number, position));
    }

    /** Flushes some of the entries, as a storage does from time to time. */
    void flushSome(Random random) {
        int more = random.nextInt(lines.size() - safe + 1);
        if (more > 0) {
            safe += more;
            flushed = lines.get(safe - 1).position;
        }
    }

    @Override
    public long flushedPosition() {
        return flushed;
    }

    @Override
    public void flush() {
        safe = lines.size();
        flushed = Math.max(flushed, lines.isEmpty() ? 0 : lines.getLast().position);
    }

    @Override
    public Journal.Lengths lengths() {
        return this;
    }

    @Override
    public Map<String, Long> recorded() {
        return lengths;
    }

    @Override
    public long syncedEnd() {
        return syncedEnd;
    }

    @Override
    public void recordSyncedEnd(long position) {
        syncedEnd = position;
    }

    @Override
    public void record(String file, long length) {
        lengths.merge(file, length, Math::max);
    }

    @Override
    public void remove(Collection<String> files) {
        lengths.keySet().removeAll(files);
    }

    void settleAll() throws IOException {
        flush();
        flushed = journal.next();
        journal.clear();
    }

    /** Simulates the end of the process, which loses the entries that are only in memory. */
    void crash() {
        lines.subList(safe, lines.size()).clear();
    }

    /** Returns the number of entries, which must be a prefix of those written, without duplicates. */
    int size() {
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).number != i) {
                throw new AssertionError("entry " + lines.get(i).number + " stands in place " + i);
            }
        }
        return lines.size();
    }
}
