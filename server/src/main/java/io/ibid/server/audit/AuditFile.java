package io.ibid.server.audit;

import static io.ibid.server.threshold.OperationsThreshold.AUDIT_FILE_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.peer.disk.DurableDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Consumer;

/** JSON lines in two files of bounded size: {@code NAME.jsonl}, which grows, and {@code NAME.1.jsonl}, its predecessor. Not thread-safe. */
final class AuditFile {
    private final Path folder;
    private final Path current;
    private final Path previous;

    AuditFile(Path folder, String name) {
        this.folder = folder;
        this.current = folder.resolve(name + ".jsonl");
        this.previous = folder.resolve(name + ".1.jsonl");
    }

    /** Uses no file channel, because an interrupt of the request's thread would close it before the line is written. */
    void append(String line, boolean fsync) throws IOException {
        byte[] bytes = (line + "\n").getBytes(UTF_8);
        if (Files.exists(current) && AUDIT_FILE_BYTES.isExceededBy(Files.size(current) + bytes.length)) {
            Files.move(current, previous, StandardCopyOption.ATOMIC_MOVE);
        }
        boolean isNew = !Files.exists(current);
        if (isNew) {
            DurableDirectory.create(folder);
        }
        try (RandomAccessFile file = new RandomAccessFile(current.toFile(), "rw")) {
            if (file.length() > 0) {
                file.seek(file.length() - 1);
                if (file.read() != '\n') { // a crash or a full disk has cut the last line short
                    file.write('\n');
                }
            }
            file.write(bytes);
            if (fsync) {
                file.getFD().sync();
            }
        }
        if (isNew && fsync) {
            DurableDirectory.sync(folder);
        }
    }

    /** Reads the entries in the order in which they were written, and skips lines that were cut short. */
    void read(Consumer<Value.Struct> entries) throws IOException {
        for (Path file : List.of(previous, current)) {
            if (!Files.exists(file)) {
                continue;
            }
            try (BufferedReader lines = new BufferedReader(new InputStreamReader(Files.newInputStream(file), UTF_8))) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (parse(line) instanceof Value.Struct entry) {
                        entries.accept(entry);
                    }
                }
            }
        }
    }

    private static Value parse(String line) {
        try {
            return Json.parse(line);
        } catch (MalformedException torn) {
            return Value.NULL;
        }
    }
}
