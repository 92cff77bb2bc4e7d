package io.ibid.web.disk;

import io.ibid.core.env.Logs;
import io.ibid.core.value.ByteReader;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The durable log of a {@link Volume}'s names and page lists. Each change is flushed to one copy and then to the other.
 * So a power cut tears at most one, and either alone has every acknowledged change.
 */
final class Catalog {
    private static final Logger LOG = Logs.of(Catalog.class);

    private final String path;
    private final CatalogCopy a;
    private final CatalogCopy b;
    private final Supplier<byte[]> snapshot;
    private long sequence;
    private boolean isDamaged;

    Catalog(HostFiles files, Supplier<byte[]> snapshot) {
        this.path = files.path();
        this.a = new CatalogCopy(files, HostFiles.CATALOG_A);
        this.b = new CatalogCopy(files, HostFiles.CATALOG_B);
        this.snapshot = snapshot;
    }

    /**
     * Returns the snapshot and the changes of the newer copy, or the intact frames of both. The caller must apply them,
     * and then call {@link #repair}.
     */
    List<ByteReader> read(boolean wasUsed) throws IOException {
        List<ByteReader> ofA = a.read(path);
        List<ByteReader> ofB = b.read(path);
        sequence = Math.max(a.sequence(), b.sequence());
        for (CatalogCopy copy : List.of(a, b)) {
            if (!copy.isWhole()) {
                copy.invalidate();
            }
        }
        // An interrupted creation has touched only the first copy.
        isDamaged = !a.isWhole() && !b.isWhole() && (wasUsed || b.file.length() > 0);
        if (isDamaged) {
            CatalogRecovery recovery = new CatalogRecovery();
            a.salvage(recovery, path);
            b.salvage(recovery, path);
            sequence = recovery.lastSequence();
            return recovery.contents();
        }
        return a.sequence() >= b.sequence() ? ofA : ofB;
    }

    /** Returns whether {@link #read} found neither copy whole, so that any change may be missing. */
    boolean isDamaged() {
        return isDamaged;
    }

    /** Makes the state that was read durable in both copies, or creates them. */
    void repair() throws IOException {
        if (!a.isWhole() && !b.isWhole()) {
            write(new byte[0]);
            return;
        }
        a.file.flush(); // a killed process may have left its last change in the system's cache
        b.file.flush();
        if (a.sequence() != b.sequence()) {
            CatalogCopy older = older();
            LOG.info("The file {} in {} is incomplete or damaged, and is restored from its copy", older.name, path);
            older.invalidate();
            write(new byte[0]);
        }
    }

    private CatalogCopy older() {
        return b.sequence() < a.sequence() ? b : a;
    }

    /**
     * Appends changes to both copies. If this throws, they may or may not be durable, and the next call must include
     * them.
     */
    void write(byte[] changes) throws IOException {
        CatalogCopy first = older();
        sequence++;
        first.write(sequence, changes, snapshot);
        (first.equals(a) ? b : a).write(sequence, changes, snapshot);
    }

    /** Returns false while the disk has no space for further names. */
    boolean reserve() throws IOException {
        return a.reserve() && b.reserve();
    }
}
