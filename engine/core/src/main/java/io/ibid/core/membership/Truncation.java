package io.ibid.core.membership;

import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Divides the bytes that the rules leave free among the sets. The set that has got the fewest bytes adds its next value,
 * until that does not fit. So each set keeps a prefix, and a flooded set cannot displace a small one.
 */
final class Truncation {
    private Truncation() {}

    private static final class Share {
        private final List<EvaluatedSet.Element> elements;
        private final int uses;
        private final List<Value> kept = new ArrayList<>();
        private long bytes;

        Share(EvaluatedSet set) {
            this.elements = set.elements();
            this.uses = set.uses();
        }

        boolean nextFits(long freeBytes) {
            return kept.size() < elements.size() && (long) next().bytes() * uses <= freeBytes;
        }

        EvaluatedSet.Element next() {
            return elements.get(kept.size());
        }

        long bytesWithNext() {
            return bytes + next().bytes();
        }
    }

    /** Returns the values that each set keeps. */
    static List<List<Value>> fit(List<EvaluatedSet> sets, long freeBytes) {
        List<Share> shares = sets.stream().map(Share::new).toList();
        long left = freeBytes;
        for (Share share = smallest(shares, left); share != null; share = smallest(shares, left)) {
            EvaluatedSet.Element element = share.next();
            share.kept.add(element.value());
            share.bytes += element.bytes();
            left -= (long) element.bytes() * share.uses;
        }
        return shares.stream().map(share -> List.copyOf(share.kept)).toList();
    }

    private static @Nullable Share smallest(List<Share> shares, long freeBytes) {
        Share smallest = null;
        for (Share share : shares) {
            if (share.nextFits(freeBytes) && (smallest == null || share.bytesWithNext() < smallest.bytesWithNext())) {
                smallest = share;
            }
        }
        return smallest;
    }
}
