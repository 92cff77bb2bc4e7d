package io.ibid.core.membership;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The values that a credential holds. Each set has a small reserve, the rest of the room goes to the oldest memberships of
 * all sets, and each set fills its room in its own order. The cost is bounded by the credential's size. Immutable.
 */
final class CredentialSets {
    /** The reserve holds the id of a user or a team, so that a flooded set cannot lock a rehired user out. */
    private static final int RESERVED_BYTES = 64;

    /** All reserves together take at most this part of the room. */
    private static final int RESERVED_SHARE = 4;

    private final PermissionsTemplate template;
    private final Map<String, Allotment> allotments = new TreeMap<>();
    private final SetMembers members;

    /** Compiled at the first use. Racing threads compile equal ones. */
    private volatile @Nullable Permissions permissions;

    /** The room of one set. It changes only during the construction. */
    private static final class Allotment {
        private final int uses;
        private final List<SetMember> held = new ArrayList<>();
        private long bytes;

        /** The oldest member that has got no room, and the first in the set's order that is not held. */
        private @Nullable SetMember nextBySeniority;

        private @Nullable SetMember nextByPlace;

        Allotment(int uses) {
            this.uses = uses;
        }
    }

    /** A set that asks for room for the member at this index. */
    private record RoomRequest(
            Allotment allotment, List<SetMember> bySeniority, int index, SetMember member, int set) {}

    /** @param previous spares hashing the values that stay */
    CredentialSets(PermissionsTemplate template, List<EvaluatedSet> all, @Nullable CredentialSets previous) {
        this.template = template;
        List<EvaluatedSet> sets =
                all.stream().filter(set -> set.query().uses() > 0).toList();
        sets.forEach(set ->
                allotments.put(set.query().name(), new Allotment(set.query().uses())));
        long uses = sets.stream().mapToLong(set -> set.query().uses()).sum();
        long room = Math.max(0, TransportThreshold.PERMISSIONS_BYTES.value() - template.bytesWithEmptySets());
        long reserve = Math.min(RESERVED_BYTES, room / RESERVED_SHARE / Math.max(1, uses));
        divide(sets, room - reserve * uses, reserve);
        TreeMap<String, MerkleSet> bySet = new TreeMap<>();
        for (EvaluatedSet set : sets) {
            String name = set.query().name();
            List<SetMember> held = fill(allotmentOf(name), set.members().eligible(), reserve);
            if (held.size() == set.values().size()) {
                bySet.put(name, set.values());
            } else {
                bySet.put(
                        name,
                        previous == null
                                ? MerkleSet.of(
                                        held.stream().map(SetMember::value).toList())
                                : previous.changedTo(name, held));
            }
        }
        this.members = new SetMembers(bySet);
        this.permissions = previous != null && members.equals(previous.members) ? previous.permissions : null;
    }

    private Allotment allotmentOf(String set) {
        return Objects.requireNonNull(allotments.get(set));
    }

    /** Stops at the first member that does not fit, so that a removal never takes room from another membership. */
    private void divide(List<EvaluatedSet> sets, long sharedBytes, long reserve) {
        PriorityQueue<RoomRequest> requests =
                new PriorityQueue<>(Comparator.comparing(RoomRequest::member, SetMember.BY_SENIORITY)
                        .thenComparingInt(RoomRequest::set));
        for (int i = 0; i < sets.size(); i++) {
            ask(
                    requests,
                    allotmentOf(sets.get(i).query().name()),
                    sets.get(i).members().eligibleBySeniority(),
                    0,
                    i);
        }
        long left = sharedBytes;
        for (RoomRequest request = requests.poll(); request != null; request = requests.poll()) {
            Allotment allotment = request.allotment;
            long bytes = allotment.bytes + request.member.bytes();
            left -= allotment.uses * (Math.max(reserve, bytes) - Math.max(reserve, allotment.bytes));
            if (left < 0) {
                return;
            }
            allotment.bytes = bytes;
            ask(requests, allotment, request.bySeniority, request.index + 1, request.set);
        }
    }

    private static void ask(
            PriorityQueue<RoomRequest> requests, Allotment allotment, List<SetMember> bySeniority, int index, int set) {
        SetMember next = index < bySeniority.size() ? bySeniority.get(index) : null;
        allotment.nextBySeniority = next;
        if (next != null && !SyncThreshold.SET_CREDENTIAL_VALUES.isReachedBy(index)) {
            requests.add(new RoomRequest(allotment, bySeniority, index, next, set));
        }
    }

    private static List<SetMember> fill(Allotment allotment, List<SetMember> byPlace, long reserve) {
        long left = Math.max(reserve, allotment.bytes);
        for (SetMember member : byPlace) {
            left -= member.bytes();
            if (left < 0 || SyncThreshold.SET_CREDENTIAL_VALUES.isReachedBy(allotment.held.size())) {
                allotment.nextByPlace = member;
                break;
            }
            allotment.held.add(member);
        }
        return allotment.held;
    }

    /** Merges two lists in the set's order, and applies their difference. */
    private MerkleSet changedTo(String set, List<SetMember> after) {
        List<SetMember> before = allotmentOf(set).held;
        List<Value> lost = new ArrayList<>();
        List<Value> gained = new ArrayList<>();
        int next = 0;
        for (SetMember member : before) {
            while (next < after.size()
                    && !member.equals(after.get(next))
                    && SetMember.BY_PLACE.compare(after.get(next), member) < 0) {
                gained.add(after.get(next++).value());
            }
            if (next < after.size() && member.equals(after.get(next))) {
                next++;
            } else {
                lost.add(member.value());
            }
        }
        after.subList(next, after.size()).forEach(member -> gained.add(member.value()));
        return members.of(set).minus(MerkleSet.of(lost)).plus(MerkleSet.of(gained));
    }

    /** Returns false if the credential is the same with and without the member. */
    boolean dependsOn(String set, SetMember member) {
        Allotment allotment = allotments.get(set);
        return allotment != null
                && (allotment.nextBySeniority == null
                        || allotment.nextByPlace == null
                        || SetMember.BY_SENIORITY.compare(member, allotment.nextBySeniority) <= 0
                        || SetMember.BY_PLACE.compare(member, allotment.nextByPlace) <= 0);
    }

    SetMembers members() {
        return members;
    }

    Permissions permissions() {
        Permissions known = permissions;
        if (known == null) {
            known = template.filledWith(members);
            permissions = known;
        }
        return known;
    }
}
