package io.ibid.core.membership;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What each document means to one set, indexed by document and by value. Immutable.
 *
 * @param memoryBytes estimates the heap size
 */
record SetReferences(RankedTree<SetReference> byDocument, RankedTree<SetReference> byValue, long memoryBytes) {
    static final SetReferences EMPTY = new SetReferences(
            new RankedTree<>(Comparator.comparing(SetReference::document).thenComparing(SetReference.ORDER)),
            new RankedTree<>(SetReference.ORDER),
            0);

    SetReferences with(SetReference added) {
        return new SetReferences(byDocument.with(added), byValue.with(added), memoryBytes + added.memoryBytes());
    }

    SetReferences without(SetReference removed) {
        return new SetReferences(
                byDocument.without(removed), byValue.without(removed), memoryBytes - removed.memoryBytes());
    }

    List<SetReference> of(DocumentId document) {
        return byDocument.range(reference -> reference.document().compareTo(document));
    }

    List<SetReference> ofRole(int role) {
        return byValue.range(reference -> Integer.compare(reference.role(), role));
    }

    /** Both bounds are inclusive. */
    List<SetReference> between(int role, Value low, Value high) {
        return byValue.range(
                reference -> reference.locate(role, low) < 0 ? -1 : Math.max(0, reference.locate(role, high)));
    }

    /** Returns the reference that gives a value its place in the set, or null if no document gives the value. */
    @Nullable
    SetReference firstGiving(Value value) {
        return byValue.first(reference -> reference.locate(SetReference.GIVES, value));
    }
}
