package io.ibid.peer.rocksdb;

import io.ibid.peer.disk.FileStamp;
import io.ibid.peer.disk.FilesLostException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Checks that the files that RocksDB relies on are still in their directory. Not thread-safe. */
final class LiveFiles {
    private final Path directory;
    private final RocksDB database;
    private Map<String, FileStamp> seen = new HashMap<>();

    LiveFiles(Path directory, RocksDB database) {
        this.directory = directory;
        this.database = database;
    }

    /** @throws FilesLostException if one is gone, or was replaced or truncated since the last call */
    void verify() throws IOException {
        Map<String, FileStamp> stamps = new HashMap<>();
        for (String name : names()) {
            Path file = directory.resolve(name);
            FileStamp now = FileStamp.of(file);
            FileStamp before = seen.get(name);
            if (now == null) {
                if (names().contains(name)) { // a compaction may have replaced it meanwhile
                    throw new FilesLostException("the file " + file + " was removed or moved");
                }
            } else if (before != null && (!before.isOfSameFile(now) || now.size() < before.size())) {
                throw new FilesLostException("the file " + file + " was replaced or truncated");
            } else if (!name.equals("CURRENT")) { // RocksDB replaces it, and does not keep it open
                stamps.put(name, now);
            }
        }
        seen = stamps;
    }

    private List<String> names() {
        try {
            return database.getLiveFiles(false).files.stream()
                    .map(name -> name.substring(1))
                    .filter(name -> !name.startsWith("OPTIONS"))
                    .toList();
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "read", cause);
        }
    }
}
