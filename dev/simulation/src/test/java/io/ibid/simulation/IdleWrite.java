package io.ibid.simulation;

import io.ibid.core.database.Write;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;

/** Holds the write lock, like an open transaction of the app. */
record IdleWrite() implements Write {
    @Override
    public String who() {
        return "The test";
    }

    @Override
    public Decision decision() {
        return head -> Change.NOTHING;
    }

    @Override
    public boolean isShared() {
        return false;
    }

    @Override
    public void granted() {}

    @Override
    public void done(Decided decided) {}
}
