package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;

/** Follows a system collection of a running peer, whose observers are called only if its stamp changes. */
final class StampedRows {
    private final SimulatedPeer peer;
    private final SystemCollection collection;
    private List<Value.Struct> rows;
    private Object stamp;

    StampedRows(SimulatedPeer peer, SystemCollection collection) {
        this.peer = peer;
        this.collection = collection;
        this.rows = collection.rows();
        this.stamp = stamp();
    }

    /** Returns the rows, and asserts that the stamp has changed since the last call if they have. */
    List<Value.Struct> checkedRows() {
        List<Value.Struct> newRows = collection.rows();
        Object newStamp = stamp();
        if (!newRows.equals(rows)) {
            assertThat(newStamp).as("the stamp of %s after %s", newRows, rows).isNotEqualTo(stamp);
        }
        rows = newRows;
        stamp = newStamp;
        return rows;
    }

    void assertSameStamp() {
        assertThat(stamp()).isNotNull().isEqualTo(stamp);
    }

    private Object stamp() {
        try (Published now = Lab.process(peer).database().published()) {
            return collection.stamp(now);
        }
    }
}
