package io.ibid.core.auth;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.IdCondition;
import io.ibid.core.query.PredicateIndex;
import io.ibid.core.query.SetCondition;
import io.ibid.core.query.legacy.LegacyCondition;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The documents that one half of {@link Permissions}, reading or writing, covers. Immutable. */
public final class Rules {
    /** The {@link #tag} of a collection that is not covered at all. */
    public static final long TAG_NONE = 2;

    private static final List<String> ID = List.of("_id");

    private final boolean everything;
    private final SortedMap<String, Entry> byCollection;

    /**
     * The rules of one collection, of which there is at least one. A document is covered if it satisfies any of them.
     */
    private record Entry(List<Condition> conditions, boolean coversAll, long tag) {
        static Entry of(List<Condition> conditions) {
            ByteWriter texts = new ByteWriter();
            conditions.stream().map(Condition::canonicalText).sorted().forEach(texts::text);
            long hash = new ByteReader(Sha256.digest().digest(texts.toByteArray())).fixed64();
            return new Entry(conditions, conditions.stream().anyMatch(Condition::holdsAlways), hash >>> 2 | 4);
        }

        Entry withMembers(SetMembers members) {
            return new Entry(
                    conditions.stream().map(rule -> rule.withMembers(members)).toList(), coversAll, tag);
        }
    }

    /** The language of the rules, as {@code qlVersion} states it. */
    enum Language {
        LEGACY,
        DQL,
        /** A rule is read in the legacy language if it parses there, and otherwise as DQL. */
        EITHER;

        static Language of(Value qlVersion, String path, Language unstated) {
            if (Permissions.isAbsent(qlVersion)) {
                return unstated;
            }
            if (qlVersion instanceof Value.Int(long version) && (version == 0 || version == 1)) {
                return version == 0 ? LEGACY : DQL;
            }
            throw Permissions.invalid(path + " must be 0 (legacy query language) or 1 (DQL)");
        }

        String toDql(String rule) {
            try {
                return this == DQL ? rule : LegacyCondition.toDql(rule, Value.Struct.EMPTY, "");
            } catch (QueryException notLegacy) {
                if (this == LEGACY) {
                    throw notLegacy;
                }
                return rule;
            }
        }
    }

    private Rules(boolean everything, SortedMap<String, Entry> byCollection) {
        this.everything = everything;
        this.byCollection = byCollection;
    }

    /** @param path {@code read} or {@code write}, for errors */
    static Rules parse(Value value, String path, Language unstated, boolean hasSets) {
        Value.Struct fields = Permissions.object(value, path);
        Permissions.requireKnown(fields, path + ".", List.of("everything", "queriesByCollection", "qlVersion"));
        Language language = Language.of(fields.get("qlVersion"), path + ".qlVersion", unstated);
        Value.Struct queries = Permissions.object(fields.get("queriesByCollection"), path + ".queriesByCollection");
        SortedMap<String, Entry> byCollection = new TreeMap<>();
        for (int i = 0; i < queries.size(); i++) {
            String at = path + ".queriesByCollection." + queries.name(i);
            if (!(queries.value(i) instanceof Value.Array(List<Value> rules))) {
                throw Permissions.invalid(at + " must be an array of rules, such as [\"true\"]");
            }
            if (!rules.isEmpty()) {
                byCollection.put(
                        queries.name(i),
                        Entry.of(rules.stream()
                                .map(rule -> compile(rule, at, language, hasSets))
                                .toList()));
            }
        }
        return new Rules(Permissions.flag(fields.get("everything"), path + ".everything"), byCollection);
    }

    private static Condition compile(Value rule, String path, Language language, boolean hasSets) {
        if (!(rule instanceof Value.Text(String text))) {
            throw Permissions.invalid(path + " must hold strings, not " + Json.write(rule));
        }
        try {
            String dql = language.toDql(text);
            return hasSets ? Condition.withSets(dql, ID) : new Condition(dql, Value.Struct.EMPTY, ID);
        } catch (IbidException e) {
            throw Permissions.invalid("the rule " + Json.write(rule) + " in " + path + ": " + Condition.causeOf(e));
        }
    }

    Rules withMembers(SetMembers members) {
        SortedMap<String, Entry> filled = new TreeMap<>();
        byCollection.forEach((collection, entry) -> filled.put(collection, entry.withMembers(members)));
        return new Rules(everything, filled);
    }

    /** Returns the collections that have rules, in ascending order. */
    public Set<String> collections() {
        return byCollection.keySet();
    }

    List<Condition> conditions(String collection) {
        Entry entry = byCollection.get(collection);
        return entry == null ? List.of() : entry.conditions();
    }

    /** Returns whether every document of every collection is covered. */
    public boolean coversEverything() {
        return everything;
    }

    /** Returns whether no collection has a rule. */
    public boolean coversNothing() {
        return !everything && byCollection.isEmpty();
    }

    /** Returns whether a rule holds for the id. A rule that fails to evaluate does not hold. */
    public boolean covers(String collection, DocumentId id) {
        if (everything) {
            return true;
        }
        Entry entry = byCollection.get(collection);
        if (entry == null || entry.coversAll()) {
            return entry != null;
        }
        Value.Struct subject = Value.Struct.ofSorted(new String[] {"_id"}, new Value[] {id.value()});
        for (Condition condition : entry.conditions()) {
            if (condition.holdsFor(subject)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns criteria such that each covered id of the collection meets at least one; null if a rule has no criteria.
     *
     * @param index chooses among the alternative criteria of a rule
     */
    public @Nullable List<Criterion> criteria(String collection, PredicateIndex<?> index) {
        if (coversAll(collection)) {
            return null;
        }
        List<Criterion> all = new ArrayList<>();
        for (Condition condition : conditions(collection)) {
            List<Criterion> criteria = index.leastShared(condition.criteria());
            if (criteria == null) {
                return null;
            }
            all.addAll(criteria);
        }
        return List.copyOf(all);
    }

    /** Returns the rules of the collection, for their criteria. */
    public List<IdCondition> queries(String collection) {
        return List.copyOf(conditions(collection));
    }

    /** Returns whether it depends on sets which documents of the collection are covered. */
    public boolean namesSets(String collection) {
        return !coversAll(collection) && conditions(collection).stream().anyMatch(rule -> rule.bySets() != null);
    }

    /** Returns whether the collection has rules, of which none can hold until an empty set gains a value. */
    public boolean needsEmptySet(String collection) {
        return namesSets(collection)
                && conditions(collection).stream()
                        .allMatch(rule -> rule.bySets() != null && rule.bySets().needsEmptySet());
    }

    /** Returns how many values of sets the rules of the collection list. */
    public long setValues(String collection) {
        return conditions(collection).stream()
                .flatMap(rule -> Stream.ofNullable(rule.bySets()))
                .mapToLong(SetCondition::valueCount)
                .sum();
    }

    /** Returns the rules by which a gain or a loss of these values can change what is covered of the collection. */
    public List<SetCondition> dependingOn(SetMembers values, String collection) {
        return naming(values.bySet().keySet(), collection);
    }

    /** Returns the rules by which any of these sets decides what is covered of the collection. */
    public List<SetCondition> naming(Collection<String> sets, String collection) {
        List<SetCondition> rules = new ArrayList<>();
        for (Condition condition : coversAll(collection) ? List.<Condition>of() : conditions(collection)) {
            SetCondition rule = condition.bySets();
            if (rule != null && rule.sets().stream().anyMatch(sets::contains)) {
                rules.add(rule);
            }
        }
        return rules;
    }

    /** Returns whether the collection's rule at this index, in the order of the JSON, holds for the id. */
    public boolean holds(String collection, int index, DocumentId id) {
        return conditions(collection).get(index).holdsFor(Value.Struct.EMPTY.with("_id", id.value()));
    }

    public boolean coversAll(String collection) {
        Entry entry = byCollection.get(collection);
        return everything || (entry != null && entry.coversAll());
    }

    /** Returns false if no document of the collection can be covered. */
    public boolean coversSome(String collection) {
        return everything || byCollection.containsKey(collection);
    }

    /**
     * Returns a number that identifies the rules of a collection: 0 if they cover all of it, {@link #TAG_NONE} if they
     * cover none, and otherwise a larger hash. The values of sets do not count.
     */
    public long tag(String collection) {
        Entry entry = byCollection.get(collection);
        return coversAll(collection) ? 0 : entry == null ? TAG_NONE : entry.tag();
    }
}
