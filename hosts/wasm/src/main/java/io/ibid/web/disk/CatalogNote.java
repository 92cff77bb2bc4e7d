package io.ibid.web.disk;

import io.ibid.core.platform.Hex;
import java.util.List;

/**
 * A few bytes that lie in both copies of the catalog, and in no page. They are spelled out in the name of an empty
 * file, which earlier releases ignore.
 */
final class CatalogNote {
    private final Volume volume;
    private final String prefix;
    private String hex;

    CatalogNote(Volume volume, String name) {
        this.volume = volume;
        prefix = "note/" + name + "/";
        List<String> found = volume.names(prefix);
        hex = found.isEmpty() ? "" : found.getLast();
        // A damaged catalog may have lost the deletion of an older value.
        found.stream().filter(older -> !older.equals(hex)).forEach(older -> volume.delete(prefix + older));
    }

    /** Returns the note, or an empty array if there is none. */
    byte[] read() {
        return Hex.parse(hex);
    }

    /** Replaces the note with the volume's next commit. */
    void replace(byte[] content) {
        volume.delete(prefix + hex);
        hex = Hex.format(content);
        volume.open(prefix + hex).close();
    }
}
