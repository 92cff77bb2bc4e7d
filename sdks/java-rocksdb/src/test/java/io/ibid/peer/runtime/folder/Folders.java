package io.ibid.peer.runtime.folder;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Helpers for the tests of real folders. */
final class Folders {
    private Folders() {}

    /** Returns the rows of a statement, as JSON. */
    static List<String> run(OpenDatabase database, String statement) {
        return run(database, statement, Value.Struct.EMPTY);
    }

    private static List<String> run(OpenDatabase database, String statement, Value.Struct arguments) {
        try (Execution execution = database.execute(statement, arguments, ExecuteOptions.FLEXIBLE)) {
            return execution.rest().stream().map(row -> Json.write(row.value())).toList();
        }
    }

    /** Inserts documents {@code {_id: i, n: i, body: "i-xxx"}}, 50 in a statement. */
    static void fill(OpenDatabase database, String collection, int count, int bodyBytes) {
        for (int first = 0; first < count; first += 50) {
            StringJoiner documents = new StringJoiner(",", "{\"documents\":[", "]}");
            for (int i = first; i < Math.min(count, first + 50); i++) {
                documents.add(
                        "{\"_id\":" + i + ",\"n\":" + i + ",\"body\":\"" + i + "-" + "x".repeat(bodyBytes) + "\"}");
            }
            run(database, "INSERT INTO " + collection + " DOCUMENTS (:documents)", (Value.Struct)
                    Json.parse(documents.toString()));
        }
    }

    /** Returns the size of a tree whose files may come and go meanwhile. */
    static long bytes(Path path) {
        File[] children = path.toFile().listFiles();
        return children == null
                ? path.toFile().length()
                : Stream.of(children).mapToLong(child -> bytes(child.toPath())).sum();
    }

    /** Waits until the folder has at most this size, not counting the reserve file. */
    static void awaitAtMost(Path folder, long bytes) {
        Wait.until(() -> bytes(folder) - bytes(folder.resolve("ibid_reserve")), size -> size <= bytes);
    }

    /** Copies a folder. The copy of an open, idle folder equals the files that a killed process leaves. */
    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    if (!file.endsWith("LOCK")) { // on Windows, nobody can read this empty file while RocksDB is open
                        Files.copy(
                                file, target, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
                    }
                }
            }
        }
    }
}
