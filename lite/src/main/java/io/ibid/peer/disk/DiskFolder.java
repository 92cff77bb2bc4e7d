package io.ibid.peer.disk;

import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A directory of the file system, which must exist. */
public record DiskFolder(Path directory) implements Folder {

    @Override
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Override
    public OpenFile open(String name) throws IOException {
        return new DiskFile(directory.resolve(name));
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public void force() throws IOException {
        DurableDirectory.sync(directory);
    }

    @Override
    public long freeBytes() {
        return FreeSpace.of(directory);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
