package io.ibid.core.membership;

import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.Comparator;

/**
 * One value of a set, with its place.
 *
 * @param bytes what one copy of the value adds to the JSON of a credential
 * @param isOversize whether no credential may hold the value
 */
record SetMember(Value value, int bytes, boolean isOversize, Value.Binary sortKey, Seniority seniority) {
    static final Comparator<SetMember> BY_VALUE = (a, b) -> ValueOrder.compare(a.value, b.value);
    static final Comparator<SetMember> BY_SENIORITY =
            Comparator.comparing(SetMember::seniority).thenComparing(BY_VALUE);

    /** The set's order. */
    static final Comparator<SetMember> BY_PLACE =
            Comparator.comparing(SetMember::sortKey, ValueOrder.TOTAL).thenComparing(BY_SENIORITY);

    /** A value of this size is never oversize, however many rules name the set. */
    private static final int ORDINARY_VALUE_BYTES = 128;

    /** A larger value is oversize if its copies would take more than this part of a credential. */
    private static final int LARGEST_VALUE_SHARE = 8;

    /** @param uses how often the rules name the set */
    static SetMember of(SetReference first, Seniority seniority, int uses) {
        // The rule is a string itself, so the literal is escaped twice. A comma takes the place of the two quotes.
        int bytes = Placeholders.jsonBytes(Value.of(Json.write(first.value()))) - 1;
        boolean crowdsOut = bytes > ORDINARY_VALUE_BYTES
                && (long) bytes * uses > TransportThreshold.PERMISSIONS_BYTES.value() / LARGEST_VALUE_SHARE;
        boolean isOversize = uses > 0 && (SyncThreshold.SET_CREDENTIAL_VALUE_BYTES.isExceededBy(bytes) || crowdsOut);
        return new SetMember(first.value(), bytes, isOversize, first.sortKey(), seniority);
    }
}
