package io.ibid.simulation.team;

import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.simulation.network.VirtualTime;
import java.util.HashMap;
import java.util.Map;

/** Since when each user has had each right at the server without a break, in virtual microseconds. One thread. */
final class RightsHistory {
    private final VirtualTime time;
    private final Map<Fact, Long> sinceUs = new HashMap<>();

    /** As {@link #sinceUs}, but a break counts only if the server has issued a credential to the user during it. */
    private final Map<Fact, Long> evaluatedSinceUs = new HashMap<>();

    /** When each right has first held. */
    private final Map<Fact, Long> firstUs = new HashMap<>();

    enum Kind {
        READS,
        WRITES,
        /** The document is a membership that names the user, and has not ended. */
        IS_MEMBER
    }

    private record Fact(String user, Kind kind, DocumentKey key) {}

    RightsHistory(VirtualTime time) {
        this.time = time;
    }

    /** Must see every state of the server. Rights that depend on a time do not count. */
    void observe(Published state) {
        for (String user : TeamSchema.USERS) {
            MembershipModel model = new MembershipModel(state, user);
            for (DocumentKey key : TeamSchema.ALL) {
                update(new Fact(user, Kind.READS, key), model.mayReadAtAllTimes(key));
                update(new Fact(user, Kind.WRITES, key), model.mayWrite(key, MembershipModel.MUCH_LATER_MS));
                update(new Fact(user, Kind.IS_MEMBER, key), model.isNamedBy(key));
            }
        }
    }

    private void update(Fact fact, boolean holds) {
        if (holds) {
            sinceUs.putIfAbsent(fact, time.nowUs());
            firstUs.putIfAbsent(fact, time.nowUs());
            evaluatedSinceUs.putIfAbsent(fact, time.nowUs());
        } else {
            sinceUs.remove(fact);
        }
    }

    /** Returns {@link Long#MAX_VALUE} if the user lacks the right now. */
    long sinceUs(String user, Kind kind, DocumentKey key) {
        return sinceUs.getOrDefault(new Fact(user, kind, key), Long.MAX_VALUE);
    }

    /** A restored server reads the seniority from its backup, in which a membership may never have ended. */
    void onRestored() {
        evaluatedSinceUs.putAll(firstUs);
    }

    /** Records that the server has evaluated the user's sets, and so knows which memberships have ended. */
    void onEvaluated(String user) {
        evaluatedSinceUs.keySet().removeIf(fact -> fact.user().equals(user) && !sinceUs.containsKey(fact));
    }

    /**
     * Returns the earliest time from which the server may count a membership's seniority, or {@link Long#MAX_VALUE} if it
     * has ended. A membership that ends and returns between two evaluations keeps its seniority.
     */
    long earliestSeniorityUs(String user, DocumentKey membership) {
        Fact fact = new Fact(user, Kind.IS_MEMBER, membership);
        return sinceUs.containsKey(fact) ? evaluatedSinceUs.getOrDefault(fact, Long.MAX_VALUE) : Long.MAX_VALUE;
    }
}
