package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.PlainDocument;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.CborReader;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Path;
import io.ibid.core.value.RecentShapes;
import io.ibid.core.value.Shape;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the first slots of an entry, as long as they are EXIST and registers with one cell. If the entry has no
 * others, they become a {@link PlainDocument}. One instance serves the entries of one CHUNK, which share its buffer and
 * its shapes.
 */
final class PlainSlots {
    private final RecentShapes shapes = new RecentShapes();
    private final List<Path> paths = new ArrayList<>();
    private final List<Dot> dots = new ArrayList<>();
    private final ByteWriter leaves;

    private int firstLeafAt;
    private int nesting;

    PlainSlots(int expectedBytes) {
        this.leaves = new ByteWriter(expectedBytes);
    }

    void begin(Dot exists) {
        paths.clear();
        dots.clear();
        dots.add(exists);
        firstLeafAt = leaves.size();
        nesting = 0;
    }

    /** Validates the register's value, which is next in the input, and keeps its bytes. */
    void add(Path path, Dot dot, CborReader in) {
        paths.add(path);
        dots.add(dot);
        nesting = Math.max(nesting, path.depth() + in.copyTo(leaves));
    }

    int size() {
        return dots.size();
    }

    /**
     * Returns null unless the slots are a valid document that a record can hold. The general path then reports what is
     * wrong.
     */
    @Nullable
    PlainDocument toDocument(VersionVector vv) {
        Dot first = dots.getFirst();
        boolean isOneEvent = true;
        for (int i = 0; i < dots.size(); i++) {
            Dot dot = dots.get(i);
            if (i == 0 || !dot.equals(first)) {
                if (dot.hlc() == 0 || !vv.covers(dot)) {
                    return null;
                }
                isOneEvent = i == 0;
            }
        }
        Shape shape = nesting > Nesting.MAX ? null : shapes.of(paths);
        return shape == null
                ? null
                : new PlainDocument(
                        vv, isOneEvent ? new Dot[] {first} : dots.toArray(new Dot[0]), shape, leaves.from(firstLeafAt));
    }

    /** Decodes what was collected, for the general path. */
    Slots toSlots() {
        return PlainDocument.slots(dots.toArray(new Dot[0]), paths, leaves.from(firstLeafAt));
    }
}
