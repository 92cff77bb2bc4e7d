package io.ibid.core.membership;

import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.ColumnQuery.Operand;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a new version of a document gives a set a value that the old one does not, now or later. It compares the
 * versions at each time at which a test of the time turns for one of them. Used once.
 */
final class WideningCheck {
    /** A time in the year 8307, which leaves date functions room to add to it. */
    private static final long LAST_MS = 200_000_000_000_000L;

    private final EvaluatedSet set;
    private final @Nullable Row before;
    private final Row after;
    private final long fromMs;
    private final SortedSet<Long> times = new TreeSet<>();

    /** Whether the versions differ under a test whose turns bisection cannot find, such as that of a weekday. */
    private boolean isUncertain;

    WideningCheck(EvaluatedSet set, @Nullable Row before, Row after, long fromMs) {
        this.set = set;
        this.before = before;
        this.after = after;
        this.fromMs = fromMs;
    }

    boolean widens() {
        times.add(fromMs);
        findTurns(set.bound().where());
        return (isUncertain && at(fromMs).mayMatch(after))
                || widensUnder(set.bound())
                || times.stream().map(this::at).anyMatch(this::widensUnder);
    }

    private boolean widensUnder(ColumnQuery query) {
        return !valuesOf(query, after).minus(valuesOf(query, before)).isEmpty();
    }

    private MerkleSet valuesOf(ColumnQuery query, @Nullable Row row) {
        List<Value> values = new ArrayList<>();
        set.query().referencesOf(query, row, given -> values.add(given.value()));
        return MerkleSet.of(values);
    }

    /** Returns the query of a login at that time. */
    private ColumnQuery at(long timeMs) {
        return set.bound().atTime(SetDefinition.NOW, timeMs);
    }

    private void findTurns(Expression node) {
        if (SetQuery.isConnective(node)) {
            Trees.forEachChild(node, this::findTurns);
        } else if (node instanceof Expression.Between range) {
            findTurns(new Expression.Operation(0, Expression.Operator.LESS_EQUAL, range.low(), range.operand()));
            findTurns(new Expression.Operation(0, Expression.Operator.LESS_EQUAL, range.operand(), range.high()));
        } else if (set.bound().readsClock(node)
                || Trees.any(
                        node,
                        part -> part instanceof Expression.Parameter now
                                && now.name().equals(SetDefinition.NOW))) {
            Operand test = set.bound().operand(node);
            boolean turnsAfter = tryAddTurn(test, after);
            boolean turnsBefore = before != null && tryAddTurn(test, before);
            isUncertain |= !turnsAfter
                    && !turnsBefore
                    && (before == null
                            || (SetQuery.differIn(test.read(), before, after)
                                    && holds(test, before, fromMs) == holds(test, after, fromMs)));
        }
    }

    private boolean tryAddTurn(Operand test, Row row) {
        boolean holdsNow = holds(test, row, fromMs);
        long same = fromMs;
        long turned = LAST_MS;
        if (holds(test, row, turned) == holdsNow) {
            return false;
        }
        while (turned - same > 1) {
            long middle = same + (turned - same) / 2;
            if (holds(test, row, middle) == holdsNow) {
                same = middle;
            } else {
                turned = middle;
            }
        }
        times.add(turned);
        return true;
    }

    private boolean holds(Operand test, Row row, long timeMs) {
        return Truth.isTrue(at(timeMs).evaluate(test, row));
    }
}
