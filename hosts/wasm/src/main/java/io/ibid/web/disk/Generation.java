package io.ibid.web.disk;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Detects pages and a catalog of different ages, as after a partial restore. Each is intact by itself, so the store
 * might mistake the pair for an older state. Therefore a page and a {@link CatalogNote} both count the commits that
 * flush pages. The page is written first, so it is ahead by at most one.
 */
final class Generation {
    private static final String FILE = "generation";
    private static final int BYTES = Long.BYTES + Integer.BYTES;

    private final Volume volume;
    private final CatalogNote note;
    private long committed;

    /** The file with the count. It is null until {@link #start}, and while the disk has no space for it. */
    private @Nullable Inode page;

    Generation(Volume volume) {
        this.volume = volume;
        note = new CatalogNote(volume, FILE);
        onCommit();
    }

    /** Returns a description of the mismatch, or null if there is none. A volume of 0.3.0 has no count. */
    @Nullable
    String fault() throws IOException {
        if (volume.length(FILE) != BYTES) {
            return null;
        }
        byte[] bytes = new byte[BYTES];
        try (VolumeFile file = volume.open(FILE)) {
            file.read(0, bytes, BYTES);
        }
        ByteReader in = new ByteReader(bytes);
        long found = in.fixed64();
        if (in.fixed32() != CatalogCopy.checksum(bytes, 0, Long.BYTES)) {
            return "a page of the file " + HostFiles.PAGES + " is damaged";
        }
        if (found == committed || found == committed + 1) {
            return null;
        }
        return "the file " + HostFiles.PAGES + " is " + (found < committed ? "older" : "newer") + " than the files "
                + HostFiles.CATALOG_A + " and " + HostFiles.CATALOG_B;
    }

    /** @param isValid whether the page fits the catalog. If not, the next commit replaces it */
    void start(boolean isValid) throws IOException {
        boolean isKept = isValid && volume.length(FILE) == BYTES;
        if (!isKept) {
            volume.delete(FILE);
        }
        if (isKept || volume.pages.reserve(1)) {
            try (VolumeFile file = volume.open(FILE)) {
                if (!isKept) {
                    file.write(0, encode(committed), BYTES);
                }
                page = file.inode;
            }
        }
    }

    /** Flushes the volume's pages with the next count, which the commit in progress then records. */
    void flush() throws IOException {
        Inode target = page;
        if (target == null || target.name == null) {
            volume.flush();
            return;
        }
        volume.pages.file.write(Pages.offset(target.pages[0]), encode(committed + 1), 0, BYTES);
        volume.flush();
        note.replace(new ByteWriter().fixed64(committed + 1).toByteArray());
    }

    void onCommit() {
        byte[] noted = note.read();
        committed = noted.length == 0 ? 0 : new ByteReader(noted).fixed64();
    }

    private static byte[] encode(long count) {
        byte[] number = new ByteWriter().fixed64(count).toByteArray();
        return new ByteWriter()
                .bytes(number)
                .fixed32(CatalogCopy.checksum(number, 0, number.length))
                .toByteArray();
    }
}
