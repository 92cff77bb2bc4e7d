package io.ibid.core.storage.sorted;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The list of the files that make up a store.
 *
 * @param runs oldest first
 * @param lastTable the greatest table number so far
 * @param flushed the position up to which the runs hold the journal's entries
 * @param journalLengths the least length of each file of the journal
 * @param isErasing whether removed values have yet to be erased from the files
 * @param syncedEnd the journal was fsynced at least up to this position; 0 in the manifests of release 0.3.0
 */
record Manifest(
        List<Run.Descriptor> runs,
        long lastTable,
        LogPosition flushed,
        NavigableMap<String, Long> journalLengths,
        boolean isErasing,
        long syncedEnd) {

    static final Manifest EMPTY =
            new Manifest(List.of(), 0, LogPosition.START, Collections.emptyNavigableMap(), false, 0);

    Manifest withRuns(List<Run> next, long lastNumber) {
        return new Manifest(
                next.stream().map(Run::descriptor).toList(), lastNumber, flushed, journalLengths, isErasing, syncedEnd);
    }

    Manifest withFlushed(LogPosition next) {
        return new Manifest(runs, lastTable, next, journalLengths, isErasing, syncedEnd);
    }

    Manifest withJournalLengths(Consumer<NavigableMap<String, Long>> edit) {
        NavigableMap<String, Long> next = new TreeMap<>(journalLengths);
        edit.accept(next);
        return new Manifest(runs, lastTable, flushed, next, isErasing, syncedEnd);
    }

    Manifest withErasing(boolean next) {
        return new Manifest(runs, lastTable, flushed, journalLengths, next, syncedEnd);
    }

    Manifest withSyncedEnd(long next) {
        return new Manifest(runs, lastTable, flushed, journalLengths, isErasing, next);
    }

    void encode(Encoder out) {
        out.number(runs.size());
        for (Run.Descriptor run : runs) {
            out.string(run.floor()).number(run.tables().size());
            for (Table.Descriptor table : run.tables()) {
                out.number(table.name().recency()).number(table.name().number()).string(table.salt());
                table.root().encode(out);
            }
        }
        out.number(lastTable).number(flushed.offset()).string(flushed.salt()).number(flushed.entries());
        out.number(journalLengths.size());
        journalLengths.forEach((file, length) ->
                out.string(file.getBytes(StandardCharsets.UTF_8)).number(length));
        out.number(isErasing ? 1 : 0).number(syncedEnd);
    }

    static Manifest decode(Decoder in) {
        List<Run.Descriptor> runs = new ArrayList<>();
        for (int run = in.count(); run > 0; run--) {
            byte[] floor = in.string();
            List<Table.Descriptor> tables = new ArrayList<>();
            for (int table = in.count(); table > 0; table--) {
                tables.add(
                        new Table.Descriptor(new TableName(in.number(), in.number()), in.string(), Frame.decode(in)));
            }
            runs.add(new Run.Descriptor(floor, tables));
        }
        long lastTable = in.number();
        LogPosition flushed = new LogPosition(in.number(), in.string(), in.number());
        NavigableMap<String, Long> lengths = new TreeMap<>();
        for (int file = in.count(); file > 0; file--) {
            lengths.put(new String(in.string(), StandardCharsets.UTF_8), in.number());
        }
        return new Manifest(runs, lastTable, flushed, lengths, in.number() != 0, in.number());
    }
}
