package io.ibid.core.auth;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The values of a login's sets. Each operation costs as much as {@link MerkleSet#plus}. Immutable.
 *
 * @param bySet omits the empty sets
 */
public record SetMembers(SortedMap<String, MerkleSet> bySet) {
    public static final SetMembers EMPTY = new SetMembers(new TreeMap<>());

    public SetMembers {
        SortedMap<String, MerkleSet> filled = new TreeMap<>(bySet);
        filled.values().removeIf(MerkleSet::isEmpty);
        bySet = Collections.unmodifiableSortedMap(filled);
    }

    /** @throws MalformedException unless the value is an object of arrays */
    public static SetMembers ofValue(Value value) {
        if (!(value instanceof Value.Struct sets)) {
            throw new MalformedException("the values of sets must be an object of arrays");
        }
        SortedMap<String, MerkleSet> bySet = new TreeMap<>();
        for (int i = 0; i < sets.size(); i++) {
            if (!(sets.value(i) instanceof Value.Array(List<Value> values))) {
                throw new MalformedException("the values of the set " + sets.name(i) + " must be an array");
            }
            bySet.put(sets.name(i), MerkleSet.of(values));
        }
        return new SetMembers(bySet);
    }

    public Value.Struct toValue() {
        Value.Struct.Builder sets = Value.Struct.builder();
        bySet.forEach((name, set) -> sets.put(name, new Value.Array(set.values())));
        return sets.build();
    }

    public MerkleSet of(String set) {
        return bySet.getOrDefault(set, MerkleSet.EMPTY);
    }

    /** Replaces the values of one set. */
    public SetMembers with(String set, MerkleSet values) {
        SortedMap<String, MerkleSet> changed = new TreeMap<>(bySet);
        changed.put(set, values);
        return new SetMembers(changed);
    }

    public SetMembers plus(SetMembers other) {
        if (other.isEmpty()) {
            return this;
        }
        SortedMap<String, MerkleSet> union = new TreeMap<>(bySet);
        other.bySet.forEach((name, set) -> union.put(name, of(name).plus(set)));
        return new SetMembers(union);
    }

    public SetMembers minus(SetMembers other) {
        if (isEmpty() || other.isEmpty()) {
            return this;
        }
        SortedMap<String, MerkleSet> rest = new TreeMap<>();
        bySet.forEach((name, set) -> rest.put(name, set.minus(other.of(name))));
        return new SetMembers(rest);
    }

    /** Returns the values that both have. */
    public SetMembers within(SetMembers other) {
        return minus(minus(other));
    }

    public boolean isEmpty() {
        return bySet.isEmpty();
    }

    public long size() {
        return bySet.values().stream().mapToLong(MerkleSet::size).sum();
    }

    /** See {@link MerkleSet#bytes}. */
    public long bytes() {
        return bySet.values().stream().mapToLong(MerkleSet::bytes).sum();
    }

    public MerkleSet.Hash hash() {
        ByteWriter content = new ByteWriter();
        bySet.forEach((name, set) -> set.hash().write(content.text(name)));
        return MerkleSet.Hash.of(content);
    }
}
