package io.ibid.web.disk;

import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import java.io.IOException;
import java.util.List;

/** The files of a volume whose names have a prefix. */
record VolumeFolder(Volume volume, String prefix) implements Folder {
    @Override
    public List<String> names() {
        return volume.names(prefix);
    }

    @Override
    public OpenFile open(String name) {
        return volume.open(prefix + name);
    }

    @Override
    public void delete(String name) {
        volume.delete(prefix + name);
    }

    void clear() {
        names().forEach(this::delete);
    }

    @Override
    public void force() throws IOException {
        volume.commit();
    }

    @Override
    public long freeBytes() {
        return volume.freeBytes();
    }

    long sizeBytes() {
        long bytes = 0;
        for (String name : names()) {
            bytes += volume.length(prefix + name);
        }
        return bytes;
    }

    @Override
    public String remedy() {
        return "; the database salvages itself, and system:losses then lists what is lost";
    }

    @Override
    public String toString() {
        return volume.path;
    }
}
