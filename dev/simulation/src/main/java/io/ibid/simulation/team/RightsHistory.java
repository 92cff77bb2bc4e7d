package io.ibid.simulation.team;

import io.ibid.core.auth.Grant;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.simulation.network.VirtualTime;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Since when each user has had each right at the server without a break, in virtual microseconds. One thread. */
final class RightsHistory {
    private final VirtualTime time;
    private final Map<Fact, Long> sinceUs = new HashMap<>();

    /** As {@link #sinceUs}, but a break counts only if the server has issued a credential to the user during it. */
    private final Map<Fact, Long> evaluatedSinceUs = new HashMap<>();

    /** The same for each login, since a login's sets notice only the breaks during which they are evaluated themselves. */
    private final Map<Login, Map<Fact, Long>> evaluatedSinceUsByLogin = new HashMap<>();

    /** When each right has first held. */
    private final Map<Fact, Long> firstUs = new HashMap<>();

    enum Kind {
        READS,
        WRITES,
        /** The document is a membership that names the user, and has not ended. */
        IS_MEMBER
    }

    private record Fact(String user, Kind kind, DocumentKey key) {}

    private record Login(String user, long issuedAtMs) {
        Login(Grant credential) {
            this(credential.userId(), credential.issuedAtMs());
        }
    }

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
        if (!holds) {
            sinceUs.remove(fact);
        } else if (sinceUs.putIfAbsent(fact, time.nowUs()) == null) {
            firstUs.putIfAbsent(fact, time.nowUs());
            evaluatedSinceUs.putIfAbsent(fact, time.nowUs());
            evaluatedSinceUsByLogin.values().forEach(ofLogin -> ofLogin.putIfAbsent(fact, time.nowUs()));
        }
    }

    /** Returns {@link Long#MAX_VALUE} if the user lacks the right now. */
    long sinceUs(String user, Kind kind, DocumentKey key) {
        return sinceUs.getOrDefault(new Fact(user, kind, key), Long.MAX_VALUE);
    }

    /** A restored server reads the seniority from its backup, in which a membership may never have ended. */
    void onRestored() {
        evaluatedSinceUs.putAll(firstUs);
        evaluatedSinceUsByLogin.values().forEach(ofLogin -> ofLogin.putAll(firstUs));
    }

    /** Records that the server has evaluated the login's sets, and so knows which memberships have ended. */
    void onEvaluated(Grant credential) {
        Predicate<Fact> hasEnded = fact -> fact.user().equals(credential.userId()) && !sinceUs.containsKey(fact);
        evaluatedSinceUs.keySet().removeIf(hasEnded);
        evaluatedSinceUsByLogin
                .computeIfAbsent(new Login(credential), first -> new HashMap<>(evaluatedSinceUs))
                .keySet()
                .removeIf(hasEnded);
    }

    /**
     * Returns the earliest time from which the server may count a membership's seniority, or {@link Long#MAX_VALUE} if it
     * has ended. A membership that ends and returns between two evaluations keeps its seniority.
     */
    long earliestSeniorityUs(Grant credential, DocumentKey membership) {
        Fact fact = new Fact(credential.userId(), Kind.IS_MEMBER, membership);
        Map<Fact, Long> ofLogin = evaluatedSinceUsByLogin.getOrDefault(new Login(credential), evaluatedSinceUs);
        return sinceUs.containsKey(fact) ? ofLogin.getOrDefault(fact, Long.MAX_VALUE) : Long.MAX_VALUE;
    }
}
