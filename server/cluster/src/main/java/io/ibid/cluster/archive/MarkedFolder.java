package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.ObjectStore;
import org.jspecify.annotations.Nullable;

/**
 * An archive's folder that accepts objects only while it has its marker. Otherwise they would land on the disk beneath
 * a mount point, and count as archived.
 */
record MarkedFolder(ObjectStore folder, UsedLocation used) implements ObjectStore {
    @Override
    public void put(String key, byte[] content) {
        if (!key.equals(Marker.NAME)) {
            requireMarker();
        }
        folder.put(key, content);
        requireMarker(); // the disk may have gone since the first check
    }

    private void requireMarker() {
        if (folder.get(Marker.NAME) == null) {
            throw used.markerIsGone();
        }
    }

    @Override
    public byte @Nullable [] get(String key) {
        return folder.get(key);
    }

    @Override
    public Page list(String prefix, String after, String position) {
        return folder.list(prefix, after, position);
    }

    @Override
    public void delete(String key) {
        folder.delete(key);
    }

    @Override
    public String location() {
        return folder.location();
    }

    @Override
    public void close() {
        folder.close();
    }
}
