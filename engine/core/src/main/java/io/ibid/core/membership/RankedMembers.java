package io.ibid.core.membership;

import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.AbstractList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The members of one set in the orders that are needed. Orders that agree share one tree. Immutable.
 *
 * @param eligible the members that a credential may hold, in the set's order
 * @param eligibleBySeniority the same members, the oldest first
 * @param bytes the sum of {@link SetMember#bytes}
 */
record RankedMembers(
        RankedTree<SetMember> byValue,
        RankedTree<SetMember> byPlace,
        RankedTree<SetMember> eligible,
        RankedTree<SetMember> eligibleBySeniority,
        long bytes) {
    static final RankedMembers EMPTY = new RankedMembers(
            new RankedTree<>(SetMember.BY_VALUE),
            new RankedTree<>(SetMember.BY_PLACE),
            new RankedTree<>(SetMember.BY_PLACE),
            new RankedTree<>(SetMember.BY_SENIORITY),
            0);

    @Nullable
    SetMember find(Value value) {
        return byValue.first(member -> ValueOrder.compare(member.value(), value));
    }

    int size() {
        return byValue.size();
    }

    RankedMembers with(SetMember member) {
        return changed(member, tree -> tree.with(member), bytes + member.bytes());
    }

    RankedMembers without(SetMember member) {
        return changed(member, tree -> tree.without(member), bytes - member.bytes());
    }

    private RankedMembers changed(SetMember member, UnaryOperator<RankedTree<SetMember>> change, long newBytes) {
        RankedTree<SetMember> all = change.apply(byPlace);
        if (member.isOversize()) {
            return new RankedMembers(change.apply(byValue), all, eligible, eligibleBySeniority, newBytes);
        }
        RankedTree<SetMember> fitting = eligible.size() == size() ? all : change.apply(eligible);
        boolean hasOrderBy = member.sortKey().bytes().length > 0;
        return new RankedMembers(
                change.apply(byValue),
                all,
                fitting,
                hasOrderBy ? change.apply(eligibleBySeniority) : fitting,
                newBytes);
    }

    /** Returns a view of the values in the set's order. */
    List<Value> values() {
        return new AbstractList<>() {
            @Override
            public Value get(int index) {
                return byPlace.get(index).value();
            }

            @Override
            public int size() {
                return byPlace.size();
            }
        };
    }
}
