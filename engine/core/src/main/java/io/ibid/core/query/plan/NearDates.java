package io.ibid.core.query.plan;

import io.ibid.core.query.data.Span;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.value.Value;

/** What an index knows about those of its dates whose text may lie on the wrong side of a bound. */
public interface NearDates {
    /** Returns true only if all dates {@link #around} this one have the offset. */
    boolean allHaveOffset(Value date, int minutes);

    /** Returns the strings that may compare with a date in another way than their text does. */
    static Ranges around(Value date) {
        return Ranges.of(
                new Span.Bound(DateOrder.textBefore(date), true), new Span.Bound(DateOrder.textAfter(date), false));
    }
}
