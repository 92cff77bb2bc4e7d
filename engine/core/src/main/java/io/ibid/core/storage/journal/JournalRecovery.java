package io.ibid.core.storage.journal;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.storage.file.DamageReport;
import io.ibid.core.storage.file.FlippedBit;
import io.ibid.core.storage.file.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the entries that an earlier process has left in the files of a journal.
 *
 * <p>A process that was killed leaves complete blocks. After a power cut, any of the blocks that were written since the
 * last fsync may be missing, and no entry from the first missing block on was ever acknowledged. The blocks after a gap
 * show whether that explains it: each records which blocks were certainly on disk when it was written. Blocks that hold
 * no needed entry may have any content.
 *
 * <p>Three findings are <i>doubts</i>, which do not prevent the opening: a bad block directly after the last entry,
 * which is a torn write or a damaged last commit; a file of another history, which a restore has left; and a file that
 * is blank, lacks commits that were recorded as fsynced, or may be an older version.
 */
final class JournalRecovery {
    /** A torn write spoils a page at most. */
    private static final int TORN_BLOCKS_MAX = Segment.PAGE_BYTES / Block.BYTES;

    private static final String OUTDATED = "is blank or an older version, and lacks its commits";

    private final Folder folder;
    private final List<SegmentScan> files = new ArrayList<>();

    /** The runs of all {@link #files}, ordered by their first block. */
    private final List<Run> runs = new ArrayList<>();

    /** The position of the first unflushed entry. */
    private final long position;

    // The first finding of each file, by its name.
    private final SortedMap<String, String> faults = new TreeMap<>();
    private final SortedMap<String, String> flippedBits = new TreeMap<>();
    private final SortedMap<String, String> doubts = new TreeMap<>();

    private boolean isEmpty = true;
    private long limit;

    private JournalRecovery(Folder folder, long position) {
        this.folder = folder;
        this.position = position;
    }

    /**
     * @param lengths the files that must be there, with their least lengths
     * @param areLengthsComplete as {@link Journal.Lengths#areComplete}
     * @param position the position of the first unflushed entry
     */
    static JournalRecovery read(Folder folder, Map<String, Long> lengths, boolean areLengthsComplete, long position)
            throws IOException {
        JournalRecovery recovery = new JournalRecovery(folder, position);
        for (String name : Segments.names(folder)) {
            recovery.files.add(new SegmentScan(folder, name));
        }
        recovery.collectRuns();
        recovery.isEmpty = recovery.files.isEmpty();
        for (Run run : recovery.runs) {
            recovery.limit = Math.max(recovery.limit, run.limit());
        }
        recovery.dropUnrecordedFiles(lengths, areLengthsComplete);
        recovery.checkLengths(lengths);
        recovery.checkBlocks();
        return recovery;
    }

    private void collectRuns() {
        runs.clear();
        files.forEach(file -> runs.addAll(file.runs));
        runs.sort((one, other) -> Long.compare(one.first(), other.first()));
    }

    /**
     * Sets aside the files without a recorded length. A file's length is recorded before any of its entries is
     * acknowledged, so an unrecorded file that shows acknowledged entries is foreign.
     */
    private void dropUnrecordedFiles(Map<String, Long> lengths, boolean areLengthsComplete) {
        List<SegmentScan> unrecorded = files.stream()
                .filter(file -> !lengths.containsKey(file.name) && !Segments.isOfFirstRelease(file.name))
                .toList();
        long missing = firstMissing(position);
        boolean continuesFlushed = unrecorded.stream()
                .flatMap(file -> file.runs.stream())
                .anyMatch(run -> isNeeded(run) && run.first() < missing);
        if (!areLengthsComplete && continuesFlushed) {
            return;
        }
        files.removeAll(unrecorded);
        collectRuns();
        for (SegmentScan file : unrecorded) {
            if (file.certain() > firstMissing(position)) {
                add(
                        doubts,
                        file.name,
                        "belongs to another state of the store, as after a restore, and was set aside with its commits");
            }
        }
    }

    private boolean isNeeded(Run run) {
        return run.limit() * Block.CONTENT_BYTES > position;
    }

    private void checkLengths(Map<String, Long> lengths) {
        Run last = lastRun();
        lengths.forEach((name, length) -> {
            SegmentScan file = files.stream()
                    .filter(scan -> scan.name.equals(name))
                    .findFirst()
                    .orElse(null);
            if (file == null) {
                add(faults, name, "is missing");
                return;
            }
            boolean showsEnd = last != null
                    && last.file().equals(name)
                    && last.end() + Block.BYTES <= file.length
                    && file.badBlocksAt(last.end()) == 0;
            if (file.length < length) {
                // A file that has only lost unused space looks like an older version, which lacks commits.
                add(
                        showsEnd ? doubts : faults,
                        name,
                        "is truncated: it has " + file.length + " of " + length + " bytes");
            } else if (file.runs.isEmpty() && file.badBlocksAt(0) == 0) {
                add(doubts, name, OUTDATED); // a file is recorded only after one of its blocks is durable
            }
        });
    }

    private void checkBlocks() {
        for (Run run : runs) {
            if (run.flippedBit() != FlippedBit.NONE && isNeeded(run)) {
                add(flippedBits, run.file(), damagedAt(run.at()));
            }
        }
        long missing = firstMissing(position);
        boolean wasDurable = files.stream().anyMatch(file -> file.certain() > missing);
        for (SegmentScan file : files) {
            long at = placeOf(missing, file);
            int badBlocks = file.badBlocksAt(at);
            if (badBlocks > (wasDurable ? 0 : TORN_BLOCKS_MAX)) {
                add(faults, file.name, damagedAt(at));
            } else if (badBlocks > 0) {
                add(
                        doubts,
                        file.name,
                        "is torn or damaged at byte " + at
                                + ", behind its last whole commit. A write that a power cut has torn was never confirmed, but other damage may have cost the last commits");
            }
        }
        if (wasDurable && faults.isEmpty()) {
            // The missing block's place is directly before the blocks that follow it.
            Run next = runs.stream()
                    .filter(run -> run.first() > missing)
                    .findFirst()
                    .orElseThrow();
            add(faults, next.file(), damagedAt(Math.max(0, next.at() - (next.first() - missing) * Block.BYTES)));
        }
    }

    /**
     * Returns the offset at which a file would have the first missing block: in line with the last whole block before
     * it, or else 0.
     */
    private long placeOf(long missing, SegmentScan file) {
        Run before = runs.stream()
                .filter(run -> run.limit() <= missing)
                .max(Comparator.comparingLong(Run::limit))
                .orElse(null);
        if (before == null || !before.file().equals(file.name)) {
            return 0;
        }
        long at = Math.min(file.length, before.end() + (missing - before.limit()) * Block.BYTES);
        return before.limit() == missing || file.badBlocksAt(at) > 0 ? at : 0;
    }

    /**
     * Doubts recorded files that end where they began. A file is recorded only after one of its blocks is durable, so
     * these are an earlier process's versions.
     */
    void checkAge(Set<String> recorded, long begin) {
        if (runs.stream().allMatch(run -> run.limit() * Block.CONTENT_BYTES <= begin) && begin >= 0) {
            recorded.forEach(file -> add(doubts, file, OUTDATED));
        }
    }

    /**
     * Adds a doubt if the entries end before a position that was recorded as fsynced, unless another finding explains
     * that. New entries continue after that position, so that the doubt does not recur.
     */
    void checkEnd(Set<String> recorded, long syncedEnd) {
        long end = Math.max(Block.boundary(position), firstMissing(position) * Block.CONTENT_BYTES);
        if (end < syncedEnd && faults.isEmpty() && Collections.disjoint(recorded, doubts.keySet())) {
            recorded.forEach(file -> add(doubts, file, "may lack its last commits: the journal ends too early"));
        }
        limit = Math.max(limit, syncedEnd / Block.CONTENT_BYTES);
    }

    private static String damagedAt(long offset) {
        return "is damaged at byte " + offset;
    }

    private static void add(SortedMap<String, String> findings, String file, String what) {
        findings.putIfAbsent(file, "the file " + file + " " + what);
    }

    /** Returns whether there are no files. */
    boolean isEmpty() {
        return isEmpty;
    }

    /** Returns a position after everything that was ever written. */
    long limit() {
        return limit * Block.CONTENT_BYTES;
    }

    /** Returns the doubts, by the name of their file. */
    SortedMap<String, String> doubts() {
        return doubts;
    }

    /** Returns the position after the last block of each file that has any, by the file's name. */
    SortedMap<String, Long> fileEnds() {
        SortedMap<String, Long> ends = new TreeMap<>();
        runs.forEach(run -> ends.merge(run.file(), run.limit() * Block.CONTENT_BYTES, Math::max));
        return ends;
    }

    /** Replays the whole entries before the first missing block. */
    void replay(Journal.Replay replay) throws IOException {
        replay(position, replay);
    }

    private void replay(long from, Journal.Replay replay) throws IOException {
        try (Entries entries = new Entries(folder, runs, from, firstMissing(from))) {
            for (byte[] entry = entries.next(); entry != null; entry = entries.next()) {
                replay.entry(entry, entries.position());
            }
        }
    }

    private long firstMissing(long from) {
        long missing = from / Block.CONTENT_BYTES;
        for (Run run : runs) {
            if (run.first() <= missing && missing < run.limit()) {
                missing = run.limit();
            }
        }
        return missing;
    }

    /** Returns the run that ends at the first missing block. */
    private @Nullable Run lastRun() {
        long missing = firstMissing(position);
        return runs.stream().filter(run -> run.limit() == missing).findFirst().orElse(null);
    }

    /** @throws IbidException {@code store/corrupt}, naming the first damaged file */
    void requireWhole() {
        for (SortedMap<String, String> findings : List.of(faults, flippedBits)) {
            if (!findings.isEmpty()) {
                throw Damage.atOpening(folder, findings.firstEntry().getValue());
            }
        }
    }

    /** Replays every whole entry, including those after a gap, and reports the findings. */
    void salvage(Journal.Replay replay, DamageReport report) throws IOException {
        faults.values().forEach(report::lose);
        doubts.values().forEach(report::lose);
        flippedBits.values().forEach(fault -> report.note(fault + Damage.CORRECTED));
        List.of(faults, doubts, flippedBits)
                .forEach(findings -> findings.keySet().forEach(report::blame));
        for (long from = position; from != Long.MAX_VALUE; ) {
            replay(from, replay);
            long missing = firstMissing(from);
            long next = runs.stream()
                    .mapToLong(Run::groupStart)
                    .filter(start -> start > missing)
                    .reduce(Long.MAX_VALUE, Math::min);
            if (next != Long.MAX_VALUE) {
                report.lose("dropped the commits in " + (next - missing) * Block.BYTES
                        + " bytes of the journal, and kept the later ones");
            }
            from = next == Long.MAX_VALUE ? next : next * Block.CONTENT_BYTES;
        }
    }
}
