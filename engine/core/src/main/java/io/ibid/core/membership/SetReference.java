package io.ibid.core.membership;

import io.ibid.core.query.data.Sizes;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.Comparator;

/**
 * One fact about a document that a set has read.
 *
 * @param role one of the constants, or the number of the {@link SetQuery.Dependency} that tests the value
 * @param sortKey the keys of ORDER BY, for {@link #GIVES}
 */
record SetReference(int role, Value value, Value.Binary sortKey, DocumentId document) {
    /** The document gives the value to the set. */
    static final int GIVES = -1;

    /** The document has a value that no rule can hold. The reference's value is the reason. */
    static final int SKIPPED = -2;

    /** The document must be tested again whenever the time changes. */
    static final int POLLED = -3;

    static final Value.Binary UNSORTED = new Value.Binary(new byte[0]);

    static final Comparator<SetReference> ORDER = (a, b) -> {
        int order = a.locate(b.role, b.value);
        order = order != 0 ? order : ValueOrder.compare(a.sortKey, b.sortKey);
        return order != 0 ? order : a.document.compareTo(b.document);
    };

    private static final int OVERHEAD_BYTES = 128;

    SetReference(int role, Value value, DocumentId document) {
        this(role, value, UNSORTED, document);
    }

    int locate(int otherRole, Value otherValue) {
        return role != otherRole ? Integer.compare(role, otherRole) : ValueOrder.compare(value, otherValue);
    }

    long memoryBytes() {
        return OVERHEAD_BYTES + Sizes.of(value) + sortKey.bytes().length + Sizes.of(document.value());
    }
}
