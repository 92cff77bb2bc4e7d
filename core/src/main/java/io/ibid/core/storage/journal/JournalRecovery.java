package io.ibid.core.storage.journal;

import io.ibid.core.error.IbidException;
import io.ibid.core.platform.Crc32c;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What an earlier process has left in the files of a journal.
 *
 * <p>A process that was killed leaves whole blocks. A power cut may have kept any of the blocks from the disk that were written since the last
 * sync; from the first that is missing on, nothing was ever acknowledged. Whether it is so is seen by the blocks behind it: each says
 * which ones were certain to be on disk when it was written.
 */
final class JournalRecovery {

    private static final int PIECE_BYTES = 64 << 10;

    /** Blocks in sequence, {@code first <= number < behind}, from the byte {@code at} of a file on. */
    record Run(String file, long at, long first, long behind) {
        private long end() {
            return at + (behind - first) * Block.BYTES;
        }
    }

    private final Folder folder;
    private final List<Run> runs = new ArrayList<>();
    /** The first fault of each damaged file, by its name. */
    private final SortedMap<String, String> faults = new TreeMap<>();
    /** Where the entries begin that are not at home. */
    private final long position;

    private boolean isEmpty = true;
    /** All blocks before it were once on the disk. */
    private long certain;

    private JournalRecovery(Folder folder, long position) {
        this.folder = folder;
        this.position = position;
    }

    /**
     * @param lengths the files that must be there, with their least lengths
     * @param position where the entries begin that are not at home
     */
    static JournalRecovery read(Folder folder, Map<String, Long> lengths, long position) throws IOException {
        JournalRecovery recovery = new JournalRecovery(folder, position);
        List<String> files = Segments.names(folder);
        for (String file : lengths.keySet()) {
            if (!files.contains(file)) {
                recovery.fault(file, "is missing");
            }
        }
        for (String file : files) {
            recovery.isEmpty = false;
            try (OpenFile handle = folder.open(file)) {
                long length = recovery.read(file, handle);
                if (length < lengths.getOrDefault(file, 0L)) {
                    recovery.fault(file, "is truncated: it has " + length + " of " + lengths.get(file) + " bytes");
                }
            }
        }
        recovery.runs.sort(Comparator.comparingLong(Run::first));
        recovery.findForgottenBlock();
        return recovery;
    }

    /** Returns the length of the file. */
    private long read(String file, OpenFile handle) throws IOException {
        byte[] piece = new byte[PIECE_BYTES];
        Crc32c crc = new Crc32c();
        Run run = new Run(file, 0, 0, 0);
        int length = piece.length;
        long start = 0;
        for (; length == piece.length; start += length) {
            length = handle.read(start, piece, piece.length);
            for (int at = 0; at + Block.BYTES <= length; at += Block.BYTES) {
                if (Block.isWhole(piece, at, crc)) {
                    long number = Block.number(piece, at);
                    certain = Math.max(certain, Block.firstUncertain(piece, at));
                    if (number != run.behind || start + at != run.end()) {
                        add(run);
                        run = new Run(file, start + at, number, number);
                    }
                    run = new Run(file, run.at, run.first, number + 1);
                } else if (!Block.isBlank(piece, at)) {
                    fault(file, "is damaged at byte " + (start + at));
                }
            }
        }
        add(run);
        return start;
    }

    private void add(Run run) {
        if (run.behind > run.first) {
            runs.add(run);
        }
    }

    /** Whether there are no files. */
    boolean isEmpty() {
        return isEmpty;
    }

    /** A position behind all that was ever written. */
    long behind() {
        return runs.isEmpty() ? 0 : runs.getLast().behind * Block.CONTENT_BYTES;
    }

    /** Hands on the whole entries before the first missing block. */
    void replay(Journal.Replay replay) throws IOException {
        try (Entries entries = new Entries(folder, runs, position, firstMissing())) {
            for (byte[] entry = entries.next(); entry != null; entry = entries.next()) {
                replay.entry(entry, entries.position());
            }
        }
    }

    private long firstMissing() {
        long missing = position / Block.CONTENT_BYTES;
        for (Run run : runs) {
            if (run.first <= missing && missing < run.behind) {
                missing = run.behind;
            }
        }
        return missing;
    }

    /** Looks for a block that was on the disk and is not there any more: its place is in front of those that follow. */
    private void findForgottenBlock() {
        long missing = firstMissing();
        if (missing < certain && faults.isEmpty()) {
            Run next =
                    runs.stream().filter(run -> run.first > missing).findFirst().orElseThrow();
            fault(next.file, "is damaged at byte " + Math.max(0, next.at - (next.first - missing) * Block.BYTES));
        }
    }

    private void fault(String file, String what) {
        faults.putIfAbsent(file, "the file " + file + " " + what);
    }

    /** @throws IbidException {@code store/corrupt}, naming the first damaged file */
    void requireWhole() {
        if (!faults.isEmpty()) {
            throw Damage.atOpening(folder, faults.firstEntry().getValue());
        }
    }

    /** What is damaged, and what {@link #replay} leaves out for that reason. */
    List<String> losses() {
        List<String> losses = new ArrayList<>(faults.values());
        if (!losses.isEmpty()) {
            long missing = firstMissing();
            long blocks = runs.stream()
                    .filter(run -> run.first > missing)
                    .mapToLong(run -> run.behind - run.first)
                    .sum();
            losses.add(
                    blocks > 0
                            ? "dropped all commits from the damaged part of the journal onwards ("
                                    + blocks * Block.BYTES + " bytes)"
                            : "dropped any commits in the damaged or missing part of the journal; no commit follows it");
        }
        return losses;
    }
}
