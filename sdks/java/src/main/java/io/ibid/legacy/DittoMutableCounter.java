package io.ibid.legacy;

import java.util.List;

/** A counter of a document that is being updated. */
public final class DittoMutableCounter extends DittoCounter {
    private final DocumentEdit edit;
    private final List<Object> path;

    DittoMutableCounter(DocumentEdit edit, List<Object> path) {
        this.edit = edit;
        this.path = path;
    }

    /** Returns the value, including the increments of this update so far. */
    @Override
    public double getValue() {
        return edit.value(path) instanceof Number number ? number.doubleValue() : 0;
    }

    /** Adds the amount, which may be negative. A plain number is the start value, and an absent field starts at 0. */
    public void increment(double amount) {
        edit.increment(path, amount);
    }
}
