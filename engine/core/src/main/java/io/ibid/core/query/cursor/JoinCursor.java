package io.ibid.core.query.cursor;

import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import org.jspecify.annotations.Nullable;

/** A nested loop join, which runs the inner plan again for each input row. It holds only the two current rows. */
final class JoinCursor implements Cursor {
    private final Plan.Join plan;
    private final Cursor input;
    private final Cursors cursors;
    private final Scope scope;
    private @Nullable Cursor inner;
    /** Whether inner rows of the current input row remain to be read. */
    private boolean running;

    private boolean matched;

    JoinCursor(Plan.Join plan, Cursor input, Cursors cursors, Scope scope) {
        this.plan = plan;
        this.input = input;
        this.cursors = cursors;
        this.scope = scope;
    }

    @Override
    public boolean next() {
        while (true) {
            if (running && inner != null) {
                if (inner.next()) {
                    matched = true;
                    return true;
                }
                running = false;
                scope.rows[plan.index()] = null;
                if (plan.outer() && !matched) {
                    return true;
                }
            }
            if (!input.next()) {
                return false;
            }
            matched = false;
            Compiled gate = plan.gate();
            if (gate == null || gate.holds(scope)) {
                openInner();
                running = true;
            } else {
                scope.rows[plan.index()] = null;
                return true;
            }
        }
    }

    private void openInner() {
        if (inner != null && inner.reopen()) {
            return;
        }
        closeInner();
        inner = cursors.open(plan.inner());
    }

    private void closeInner() {
        if (inner != null) {
            inner.close();
            inner = null;
        }
    }

    @Override
    public void close() {
        closeInner();
        input.close();
    }
}
