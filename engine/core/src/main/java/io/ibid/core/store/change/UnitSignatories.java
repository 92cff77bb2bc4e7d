package io.ibid.core.store.change;

import io.ibid.core.store.record.Signatory;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The verified signers of a unit's deltas, by position. Each of them may write the document. The decision fills it, and
 * it is constant afterwards.
 */
public final class UnitSignatories {
    private final Map<Signatory, BitSet> positions = new LinkedHashMap<>(0);

    /** @param signatory null if the delta has no signature that counts */
    public void set(int position, @Nullable Signatory signatory) {
        positions.values().forEach(signed -> signed.clear(position));
        if (signatory != null) {
            positions.computeIfAbsent(signatory, first -> new BitSet()).set(position);
        }
    }

    /** Returns null if the delta rests on its sender's right alone. */
    public @Nullable Signatory at(int position) {
        for (Map.Entry<Signatory, BitSet> signed : positions.entrySet()) {
            if (signed.getValue().get(position)) {
                return signed.getKey();
            }
        }
        return null;
    }
}
