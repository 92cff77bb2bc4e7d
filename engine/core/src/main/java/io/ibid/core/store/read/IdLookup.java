package io.ibid.core.store.read;

import io.ibid.core.auth.Rules;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.index.Entry;
import io.ibid.core.index.Index;
import io.ibid.core.index.SpanRange;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.IdCondition;
import io.ibid.core.query.SetCondition;
import io.ibid.core.query.data.IndexCatalogue;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Source;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.read.IdFieldRanges.Closed;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of a collection whose ids may satisfy one of several conditions, without a scan. A condition on
 * {@code _id} uses the primary key. One on a field such as {@code _id.job} uses an index that begins with this field,
 * and the {@link TombstoneIndex}. The result is a superset, so the caller still tests the conditions.
 *
 * <p>Immutable, and valid while its snapshot is open.
 */
public final class IdLookup {
    /** An estimate extrapolates from so many ranges of a field. */
    private static final int SAMPLED_RANGES = 32;

    /** @param index null for the primary key */
    private record Probe(IdFieldRanges field, @Nullable Index index) {}

    private final Published snapshot;
    private final String collection;
    private final List<Probe> probes = new ArrayList<>();

    private IdLookup(Published snapshot, String collection, List<Criterion> criteria) {
        this.snapshot = snapshot;
        this.collection = collection;
        List<IndexShape> indexes = snapshot.image().indexes().catalogue().of(collection);
        for (Path path : new TreeSet<>(criteria.stream().map(Criterion::path).toList())) {
            Index index = path.depth() == 1
                    ? null
                    : snapshot.image().indexes().finished(Objects.requireNonNull(indexOn(path, indexes)));
            probes.add(new Probe(IdFieldRanges.of(path, criteria), index));
        }
    }

    // ---- planning

    /** Returns null if one of the conditions needs a scan. Without conditions, the lookup finds nothing. */
    public static @Nullable IdLookup of(Published snapshot, String collection, List<? extends IdCondition> conditions) {
        List<IndexShape> indexes = snapshot.image().indexes().catalogue().of(collection);
        List<Criterion> chosen = new ArrayList<>();
        for (IdCondition condition : conditions) {
            List<List<Criterion>> usable = condition.idCriteria().stream()
                    .filter(criteria -> unindexed(criteria, indexes).isEmpty())
                    .toList();
            if (usable.isEmpty()) {
                return null;
            }
            chosen.addAll(Collections.min(
                    usable,
                    Comparator.comparingLong(criteria -> new IdLookup(snapshot, collection, criteria).estimate())));
        }
        return new IdLookup(snapshot, collection, chosen);
    }

    /**
     * Returns a lookup of the documents that the rules would not cover without these values of their sets. Returns null if
     * that needs a scan.
     *
     * @param rules see {@link Rules#dependingOn}
     */
    public static @Nullable IdLookup ofValues(
            Published snapshot, String collection, List<SetCondition> rules, SetMembers values) {
        IdLookup byValues = of(
                snapshot,
                collection,
                rules.stream().map(rule -> rule.decidedBy(values::of)).toList());
        return byValues != null ? byValues : of(snapshot, collection, rules);
    }

    /** Returns a test for a scan in place of {@link #ofValues}. It passes a superset, and is cheaper than the rules. */
    public static Predicate<DocumentId> filterOfValues(List<SetCondition> rules, SetMembers values) {
        return filterOf(rules.stream().map(rule -> rule.decidedBy(values::of)).toList());
    }

    /** Returns a test that passes at least the ids that may satisfy one of the conditions. */
    public static Predicate<DocumentId> filterOf(List<? extends IdCondition> conditions) {
        List<Criterion> simple = new ArrayList<>();
        List<Predicate<DocumentId>> anyOf = new ArrayList<>();
        for (IdCondition condition : conditions) {
            List<List<Criterion>> alternatives = condition.idCriteria();
            if (alternatives.size() == 1) {
                simple.addAll(alternatives.getFirst());
            } else {
                List<Predicate<DocumentId>> allOf =
                        alternatives.stream().map(IdLookup::meetsOneOf).toList();
                anyOf.add(id -> allOf.stream().allMatch(test -> test.test(id)));
            }
        }
        anyOf.add(meetsOneOf(simple));
        return id -> anyOf.stream().anyMatch(test -> test.test(id));
    }

    private static Predicate<DocumentId> meetsOneOf(List<Criterion> criteria) {
        List<IdFieldRanges> fields = criteria.stream()
                .map(Criterion::path)
                .distinct()
                .map(path -> IdFieldRanges.of(path, criteria))
                .toList();
        return id -> fields.stream().anyMatch(field -> field.contains(id));
    }

    /**
     * Returns the fields that each need an index before the documents that the rules cover can be looked up. Returns
     * null if no index can serve one of the rules. If a rule could use one of several fields, the last one is named,
     * since rules tend to go from the company to the job.
     */
    public static @Nullable SortedSet<Path> missingIndexes(Rules rules, String collection, IndexCatalogue indexes) {
        return rules.coversAll(collection)
                ? new TreeSet<>()
                : missingIndexes(rules.queries(collection), collection, indexes);
    }

    /** Like {@link #missingIndexes(Rules, String, IndexCatalogue)}, for any conditions. */
    public static @Nullable SortedSet<Path> missingIndexes(
            List<? extends IdCondition> conditions, String collection, IndexCatalogue indexes) {
        SortedSet<Path> missing = new TreeSet<>();
        for (IdCondition rule : conditions) {
            List<List<Path>> choices = rule.idCriteria().stream()
                    .map(criteria -> unindexed(criteria, indexes.of(collection)))
                    .toList();
            if (choices.isEmpty()) {
                return null;
            }
            if (choices.stream().noneMatch(fields -> missing.containsAll(fields))) {
                missing.addAll(choices.getLast());
            }
        }
        return missing;
    }

    private static List<Path> unindexed(List<Criterion> criteria, List<IndexShape> indexes) {
        return criteria.stream()
                .filter(criterion -> criterion.path().depth() > 1 && !isIndexed(criterion, indexes))
                .map(Criterion::path)
                .toList();
    }

    private static boolean isIndexed(Criterion criterion, List<IndexShape> indexes) {
        IndexShape index = indexOn(criterion.path(), indexes);
        boolean needsMissing =
                criterion instanceof Criterion.OneOf list && list.values().contains(Value.MISSING);
        return index != null && (index.includeMissing() || !needsMissing);
    }

    private static @Nullable IndexShape indexOn(Path path, List<IndexShape> indexes) {
        return indexes.stream()
                .filter(index -> index.keys().getFirst().path().equals(path))
                .max(Comparator.comparing(IndexShape::includeMissing))
                .orElse(null);
    }

    /** Estimates the number of documents with a bounded number of reads. Each range counts as at least one. */
    public long estimate() {
        Source source = snapshot.source(ReadSettings.SHOWN);
        long documents = 0;
        for (Probe probe : probes) {
            List<Closed> ranges = probe.field.ranges();
            int step = Math.ceilDiv(ranges.size(), SAMPLED_RANGES);
            for (int i = 0; i < ranges.size(); i += step) {
                documents += step * Math.max(1, estimate(source, probe.index, ranges.get(i)));
            }
        }
        return documents;
    }

    /** Returns how many keys of tombstones the lookup reads at least, because the {@link TombstoneIndex} lacks memory. */
    public long unindexedTombstones() {
        return probes.stream()
                .mapToLong(
                        probe -> probe.index == null ? 0 : snapshot.tombstones().unindexed(probe.index))
                .sum();
    }

    private long estimate(Source source, @Nullable Index index, Closed range) {
        if (index != null) {
            return source.estimate(index.shape(), range.span());
        }
        return range.low().equals(range.high()) ? 1 : source.estimate(collection, range.span());
    }

    /** Returns the fields of the id with which an index of the collection begins. */
    public static List<Path> indexedFields(Published snapshot, String collection) {
        return snapshot.image().indexes().catalogue().of(collection).stream()
                .map(index -> index.keys().getFirst().path())
                .filter(path -> path.depth() > 1 && path.key(0).equals("_id"))
                .distinct()
                .toList();
    }

    /** Updates the {@link TombstoneIndex} for later lookups in the collection. Must run off the loop. */
    public static void indexTombstones(Published snapshot, String collection) {
        List<IndexShape> indexes = snapshot.image().indexes().catalogue().of(collection);
        for (Path path : indexedFields(snapshot, collection)) {
            Index index = snapshot.image().indexes().finished(Objects.requireNonNull(indexOn(path, indexes)));
            snapshot.tombstones().prepare(snapshot, index, new IdFieldRanges(path, List.of()));
        }
    }

    // ---- reading

    /**
     * Passes each record once, husks and tombstones included, in no defined order. Must run off the loop, on a
     * published snapshot.
     *
     * @return false if the visitor has ended the lookup by returning false
     */
    public boolean scanWhile(Predicate<Record> visitor) {
        for (int i = 0; i < probes.size(); i++) {
            IdFieldRanges field = probes.get(i).field;
            Index index = probes.get(i).index;
            Predicate<DocumentKey> isRepeat = foundBefore(i);
            Predicate<Record> once = record -> isRepeat.test(record.key()) || visitor.test(record);
            boolean continues = index == null
                    ? scanPrimaryKey(field, once)
                    : scanIndex(index, field, key -> visit(key, false, once))
                            && snapshot.tombstones().scanWhile(snapshot, index, field, key -> visit(key, true, once));
            if (!continues) {
                return false;
            }
        }
        return true;
    }

    /** Like {@link #scanWhile}, for an estimate. It may leave out tombstones, and so may run on the loop. */
    public boolean sampleWhile(Predicate<DocumentKey> visitor) {
        for (int i = 0; i < probes.size(); i++) {
            Probe probe = probes.get(i);
            Predicate<DocumentKey> once = foundBefore(i).or(visitor);
            boolean continues = probe.index == null
                    ? scanPrimaryKey(probe.field, record -> once.test(record.key()))
                    : scanIndex(probe.index, probe.field, once);
            if (!continues) {
                return false;
            }
        }
        return true;
    }

    private Predicate<DocumentKey> foundBefore(int probe) {
        List<Probe> earlier = probes.subList(0, probe);
        return key -> earlier.stream().anyMatch(other -> other.field.contains(key.id()));
    }

    private boolean visit(DocumentKey key, boolean wantsTombstone, Predicate<Record> visitor) {
        Record record = snapshot.record(key);
        return record == null || record.isTombstone() != wantsTombstone || visitor.test(record);
    }

    private boolean scanPrimaryKey(IdFieldRanges field, Predicate<Record> visitor) {
        return field.ranges().stream().allMatch(range -> snapshot.scanWhile(collection, range.span(), visitor));
    }

    private boolean scanIndex(Index index, IdFieldRanges field, Predicate<DocumentKey> visitor) {
        for (Closed range : field.ranges()) {
            SpanRange keys = index.format().range(range.span());
            try (Cursor cursor = snapshot.image().snapshot().scan(keys.from(), keys.to(), false)) {
                while (cursor.next()) {
                    byte[] key = cursor.key();
                    Entry entry = Corruption.read(key, () -> index.format().read(key, cursor.value()));
                    DocumentId id = Corruption.read(key, entry::id);
                    // A document may have several entries, and a truncated value may lie outside the range.
                    if ((entry.flags() & Entry.OTHER) == 0
                            && range.locate(field.valueIn(id)) == 0
                            && !visitor.test(new DocumentKey(collection, id))) {
                        return false;
                    }
                }
            }
        }
        return true;
    }
}
