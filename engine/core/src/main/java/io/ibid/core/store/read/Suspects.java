package io.ibid.core.store.read;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.WorkLimits;
import io.ibid.core.query.schema.ShapePattern;
import io.ibid.core.store.record.Deviations;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The documents for whose entries in one index a {@link Census} cannot vouch. Ids are ordered keys. Immutable.
 *
 * @param deviating those whose keys a statement may see differently; null if any document may be such
 * @param violating those that queries leave out; null if any document may be such
 * @param unlisted runs for each document that is suspected only for want of a list
 */
record Suspects(
        @Nullable List<SortedSet<byte[]>> deviating,
        @Nullable List<SortedSet<byte[]>> violating,
        Runnable unlisted) {
    /** For a statement without a shape, or with one that concerns neither the keys nor the presence of a document. */
    static final Suspects NONE = new Suspects(List.of(), List.of(), () -> {});

    /** @param insists as in {@link CensusTaker#at} */
    static Suspects of(
            Published snapshot,
            IndexShape index,
            Typing typing,
            ReadSettings settings,
            boolean insists,
            WorkLimits limits) {
        ShapePattern pattern = typing.pattern();
        if (pattern == null || snapshot.image().collection(index.collection()) == 0) {
            return NONE;
        }
        boolean isAffected = EntryReader.affects(typing, index);
        if (!isAffected && !pattern.hasRequirements()) {
            return NONE;
        }
        CensusTaker taker = snapshot.censuses().taker(index.collection(), typing, settings);
        Census census = taker.at(snapshot, insists, limits);
        Runnable unlisted = () -> taker.spent(CensusTaker.FETCHED_DOCUMENT, snapshot);
        if (census == null) {
            return new Suspects(isAffected ? null : List.of(), pattern.hasRequirements() ? null : List.of(), unlisted);
        }
        return new Suspects(
                census.at(place ->
                        index.keys().stream().anyMatch(key -> Deviations.concerns(place, key.path(), pattern))),
                census.at(Deviations.VIOLATION::equals),
                unlisted);
    }

    boolean mayAnyDeviate() {
        return deviating == null || !deviating.isEmpty();
    }

    /** The id begins at {@code idAt} in the key. */
    boolean mayDeviate(byte[] key, int idAt) {
        return mayContain(deviating, key, idAt);
    }

    boolean mayViolate(byte[] key, int idAt) {
        return mayContain(violating, key, idAt);
    }

    private boolean mayContain(@Nullable List<SortedSet<byte[]>> sets, byte[] key, int idAt) {
        if (sets == null) {
            unlisted.run();
            return true;
        }
        for (int i = 0; i < sets.size(); i++) {
            if (sets.get(i).contains(Arrays.copyOfRange(key, idAt, key.length))) {
                return true;
            }
        }
        return false;
    }
}
