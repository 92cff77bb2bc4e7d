package io.ibid.core.auth;

import static io.ibid.core.threshold.TransportThreshold.SUMMARY_RULE_TERMS;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The documents that {@link Rules} cover, as hashes and in bounded size. Immutable.
 *
 * @param byCollection maps the hash of a collection's name to sets in ascending order, whose union is the covered ids
 */
public record RuleSummary(SortedMap<Integer, List<IdSet>> byCollection) {

    /** The key that stands for every collection which is not listed. */
    private static final int OTHERS = 0;

    private static final List<IdSet> ALL_IDS = List.of(IdSet.ALL);

    static final RuleSummary EVERYTHING = new RuleSummary(new TreeMap<>(Collections.singletonMap(OTHERS, ALL_IDS)));

    public RuleSummary {
        byCollection = Collections.unmodifiableSortedMap(byCollection);
    }

    /**
     * Summarizes rules. If a collection's rules do not fit, they become one opaque term, and all collections for which
     * no space is left share another. Equal logins still have equal summaries then.
     *
     * @param permissions the permissions whose read or write half the rules are
     */
    static RuleSummary of(Rules rules, Permissions permissions) {
        if (rules.coversEverything()) {
            return EVERYTHING;
        }
        SortedMap<Integer, List<IdSet>> byCollection = new TreeMap<>();
        long weight = 0;
        for (String collection : rules.collections()) {
            if (SUMMARY_RULE_TERMS.isReachedBy(weight)) {
                byCollection.put(OTHERS, List.of(IdSet.opaque(permissions.toString())));
                break;
            }
            List<IdSet> sets = rules.coversAll(collection) ? ALL_IDS : normalForm(rules.conditions(collection));
            if (SUMMARY_RULE_TERMS.isExceededBy(weight + weight(sets))) {
                sets = List.of(IdSet.opaque(Long.toString(rules.tag(collection))));
            }
            byCollection.put(collection.hashCode(), sets);
            weight += weight(sets);
        }
        return new RuleSummary(byCollection);
    }

    private static List<IdSet> normalForm(List<Condition> conditions) {
        return conditions.stream()
                .flatMap(condition -> NormalForm.of(condition.expression()).stream())
                .sorted()
                .distinct()
                .toList();
    }

    private static long weight(List<IdSet> sets) {
        return Math.max(1, sets.stream().mapToLong(IdSet::weight).sum());
    }

    /** @throws MalformedException if the bytes are truncated or have more terms than {@link #of} leaves */
    static RuleSummary read(ByteReader in) {
        SortedMap<Integer, List<IdSet>> byCollection = new TreeMap<>();
        int weightMax = SUMMARY_RULE_TERMS.intValue() + 1;
        long weight = 0;
        for (int collections = in.varint(weightMax); collections > 0; collections--) {
            int collection = in.fixed32();
            List<IdSet> sets = new ArrayList<>();
            for (int left = in.varint(weightMax); left > 0; left--) {
                sets.add(IdSet.read(in));
            }
            weight += weight(sets);
            if (weight > weightMax) {
                throw new MalformedException("a summary of rules has more than " + weightMax + " terms");
            }
            byCollection.put(collection, List.copyOf(sets));
        }
        return new RuleSummary(byCollection);
    }

    void write(ByteWriter out) {
        out.varint(byCollection.size());
        byCollection.forEach((collection, sets) -> {
            out.fixed32(collection).varint(sets.size());
            sets.forEach(ids -> ids.write(out));
        });
    }

    /** Returns the covered ids of the collection whose name has this hash. */
    public List<IdSet> of(int collection) {
        List<IdSet> sets = byCollection.get(collection);
        return sets != null ? sets : byCollection.getOrDefault(OTHERS, List.of());
    }

    /** Returns whether all of these ids are known to be covered. */
    public boolean covers(int collection, IdSet ids) {
        for (IdSet covered : of(collection)) {
            if (covered.contains(ids)) {
                return true;
            }
        }
        return false;
    }
}
