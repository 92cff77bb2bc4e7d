package io.ibid.peer.runtime.folder;

import io.ibid.core.store.check.SalvageReport;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.SealedLines;
import io.ibid.runtime.encryption.DataCipher;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Writes the report of a salvage into a directory: {@code report.txt}, and {@code rescued-N.jsonl} for each collection.
 * Confined to one thread.
 */
final class SalvageFiles implements SalvageReport, Closeable {
    private final Path directory;
    private final DataCipher cipher;
    private final Writer report;
    private final List<String> firstLosses = new ArrayList<>();
    private final SortedSet<String> rescues = new TreeSet<>();
    private long losses;

    SalvageFiles(Path directory, DataCipher cipher) throws IOException {
        this.cipher = cipher;
        this.directory = directory;
        this.report = Files.newBufferedWriter(directory.resolve("report.txt"));
    }

    @Override
    public void loss(String sentence) {
        if (!DiskThreshold.CHECK_FINDINGS.isExceededBy(++losses)) {
            firstLosses.add(sentence);
        }
        try {
            report.append(SealedLines.seal(cipher, sentence)).append('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void rescued(int collectionNumber, String collection, Value.Struct document) {
        Path file = directory.resolve("rescued-" + collectionNumber + ".jsonl");
        rescues.add("the fields of documents dropped from " + collection + " are in " + file
                + (cipher.encrypts() ? "; ibid decrypt prints them for ibid import" : "; ibid import can load them"));
        try {
            Files.writeString(
                    file,
                    SealedLines.seal(cipher, Json.write(document)) + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the first losses, and where the rest and the rescued documents are. */
    List<String> summary() {
        List<String> lines = new ArrayList<>(firstLosses);
        if (losses > firstLosses.size()) {
            lines.add((losses - firstLosses.size()) + " more losses are listed in " + directory.resolve("report.txt"));
        }
        lines.addAll(rescues);
        return lines;
    }

    @Override
    public void close() throws IOException {
        try (report) {
            for (String rescue : rescues) {
                report.append(SealedLines.seal(cipher, rescue)).append('\n');
            }
        }
    }
}
