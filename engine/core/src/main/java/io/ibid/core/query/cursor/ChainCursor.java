package io.ibid.core.query.cursor;

import java.util.List;

/** Reads its inputs one after the other. They share one set of seen ids, so each document is returned once. */
final class ChainCursor implements Cursor {
    private final List<Cursor> inputs;
    private final SeenIds seen;
    private int at;

    /** @param seen the ids that the inputs have returned */
    ChainCursor(List<Cursor> inputs, SeenIds seen) {
        this.inputs = inputs;
        this.seen = seen;
    }

    @Override
    public boolean next() {
        for (; at < inputs.size(); at++) {
            if (inputs.get(at).next()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        inputs.forEach(Cursor::close);
        seen.clear();
    }
}
