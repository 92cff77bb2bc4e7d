package io.ibid.server.backup;

import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The table of contents of a backup.
 *
 * @param release the version of the software that wrote it
 * @param databases a server's main database comes first
 */
public record Manifest(Instant createdAt, String release, List<Database> databases) {
    /**
     * @param entries the number of entries of its store
     * @param attachmentFiles the number of attachments that are too large to be in the store
     * @param authFiles the names of its key files
     * @param logFiles the paths of its log files, below the log folder
     * @param store the kind of store that it had, which a restore uses again
     */
    public record Database(
            String id,
            long commit,
            long entries,
            long attachmentFiles,
            List<String> authFiles,
            List<String> logFiles,
            StoreKind store) {
        /** Returns the name under which a log file is stored among the key files. */
        static String logName(int index) {
            return BackupFormat.LOG_PREFIX + index;
        }

        /** Returns the key files, and then the log files. */
        List<String> storedFiles() {
            return Stream.concat(
                            authFiles.stream(),
                            IntStream.range(0, logFiles.size()).mapToObj(Database::logName))
                    .toList();
        }

        private Value toValue() {
            return Value.Struct.builder()
                    .put("id", Value.of(id))
                    .put("store", Value.of(store.toString()))
                    .put("commit", Value.of(commit))
                    .put("entries", Value.of(entries))
                    .put("attachmentFiles", Value.of(attachmentFiles))
                    .put(
                            "authFiles",
                            new Value.Array(
                                    storedFiles().stream().<Value>map(Value::of).toList()))
                    .put(
                            "logFiles",
                            new Value.Array(
                                    logFiles.stream().<Value>map(Value::of).toList()))
                    .build();
        }

        private static Database parse(Value json) {
            String id = text(field(json, "id"));
            if (!DatabaseOptions.peer(null, id).databaseId().equals(id)) {
                throw new MalformedException("the database id " + id + " is not in lower case");
            }
            List<Value> stored = list(field(json, "authFiles"));
            List<Value> logFiles = json instanceof Value.Struct fields && fields.indexOf("logFiles") >= 0
                    ? list(fields.get("logFiles"))
                    : List.of();
            StoreKind store = json instanceof Value.Struct fields && fields.indexOf("store") >= 0
                    ? StoreKind.parse(text(fields.get("store")), "the manifest")
                    : StoreKind.ROCKSDB;
            return new Database(
                    id,
                    number(field(json, "commit")),
                    number(field(json, "entries")),
                    number(field(json, "attachmentFiles")),
                    stored.stream()
                            .filter(name -> !text(name).startsWith(BackupFormat.LOG_PREFIX))
                            .map(name -> fileName(name, BackupSource.AUTH_FILE, "key"))
                            .toList(),
                    logFiles.stream()
                            .map(name -> fileName(name, BackupSource.LOG_FILE, "log"))
                            .toList(),
                    store);
        }

        private static String fileName(Value json, Pattern allowed, String kind) {
            String name = text(json);
            if (!allowed.matcher(name).matches()) {
                throw new MalformedException(Json.write(json) + " is not the name of a " + kind + " file");
            }
            return name;
        }
    }

    public List<String> databaseIds() {
        return databases.stream().map(Database::id).toList();
    }

    String toJson() {
        return Json.write(Value.Struct.builder()
                .put("createdAt", Value.of(createdAt.toString()))
                .put("release", Value.of(release))
                .put(
                        "databases",
                        new Value.Array(
                                databases.stream().map(Database::toValue).toList()))
                .build());
    }

    /**
     * @throws io.ibid.core.error.IbidException if a field is missing or invalid, such as a name that would lead out of
     *     a folder
     */
    static Manifest parse(byte[] utf8) {
        Value json = Json.parse(utf8);
        Manifest manifest = new Manifest(
                time(field(json, "createdAt")),
                text(field(json, "release")),
                list(field(json, "databases")).stream().map(Database::parse).toList());
        List<String> ids = manifest.databaseIds();
        if (ids.isEmpty() || ids.stream().distinct().count() < ids.size()) {
            throw new MalformedException("it lists no database, or one twice");
        }
        return manifest;
    }

    private static Value field(Value json, String name) {
        if (json instanceof Value.Struct object && object.indexOf(name) >= 0) {
            return object.get(name);
        }
        throw new MalformedException("the field " + name + " is missing");
    }

    private static String text(Value json) {
        if (json instanceof Value.Text(String text)) {
            return text;
        }
        throw unexpected(json, "string");
    }

    private static long number(Value json) {
        if (json instanceof Value.Int(long number)) {
            return number;
        }
        throw unexpected(json, "whole number");
    }

    private static List<Value> list(Value json) {
        if (json instanceof Value.Array(List<Value> elements)) {
            return elements;
        }
        throw unexpected(json, "list");
    }

    private static Instant time(Value json) {
        try {
            return Instant.parse(text(json));
        } catch (DateTimeParseException e) {
            throw unexpected(json, "time");
        }
    }

    private static MalformedException unexpected(Value json, String type) {
        return new MalformedException(Json.write(json) + " is not a " + type);
    }
}
