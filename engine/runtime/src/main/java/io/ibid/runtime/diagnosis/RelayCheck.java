package io.ibid.runtime.diagnosis;

import static io.ibid.runtime.diagnosis.Sentences.capitalized;
import static io.ibid.runtime.diagnosis.Sentences.quoted;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.GraphHistory;
import io.ibid.runtime.diagnosis.PathGaps.Ends;
import io.ibid.runtime.diagnosis.PathGaps.Gap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports the relays whose subscriptions or permissions keep documents from the peers behind them. A gap is not
 * reported if a link that was lost in the last seconds would close it, or if the connection rule has had no time to
 * close it.
 */
final class RelayCheck {

    private final Facts facts;
    private final GraphHistory history;

    /** The ends that lack a path even if the lost links return. */
    private final Set<Ends> cutOff = new LinkedHashSet<>();

    private RelayCheck(Facts facts, GraphHistory history) {
        this.facts = facts;
        this.history = history;
        PathGaps.of(facts, history.withLostLinks(facts.graph())).forEach(gap -> cutOff.add(gap.ends()));
    }

    static List<Finding> findings(Facts facts, GraphHistory history) {
        List<Gap> gaps = PathGaps.of(facts, facts.graph());
        if (gaps.isEmpty()) {
            return UnsignedRelayCheck.findings(facts);
        }
        RelayCheck check = new RelayCheck(facts, history);
        Stream<Finding> ofPaths = gaps.stream()
                .map(gap -> check.isLasting(gap.ends()) ? check.blocked(gap) : check.connecting(gap.ends()));
        return Stream.concat(ofPaths, UnsignedRelayCheck.findings(facts).stream())
                .toList();
    }

    private boolean isLasting(Ends ends) {
        boolean isChoosingLinks = !facts.candidates().isEmpty()
                && Stream.of(ends.one(), ends.other()).anyMatch(end -> end != null && history.isNew(end));
        return cutOff.contains(ends) && !isChoosingLinks;
    }

    private Finding connecting(Ends ends) {
        String message = "The mesh is still connecting " + name(ends.one()) + " and " + name(ends.other())
                + " by a path that carries " + quoted(ends.collection()) + ".";
        return new Finding(Cause.CONNECTING, message).withCollection(ends.collection());
    }

    private Finding blocked(Gap gap) {
        Ends ends = gap.ends();
        String collection = quoted(ends.collection());
        String obstacle = switch (gap.obstacle()) {
            case NO_SUBSCRIPTION -> "its subscriptions are too narrow: it passes on no documents of " + collection;
            case FILTERED_SUBSCRIPTION ->
                "its subscriptions are too narrow: it passes on only some documents of " + collection;
            case PERMISSIONS ->
                "it may not pass on their documents of " + collection
                        + (facts.sync().ownPermissions().read().namesSets(ends.collection())
                                ? ": its user is no member, or its credential for neighbours does not hold that membership"
                                : ": its login lacks the permission to read them");
        };
        return new Finding(
                gap.obstacle() == PathGaps.Obstacle.PERMISSIONS ? Cause.RELAY_NOT_PERMITTED : Cause.NARROW_RELAY,
                capitalized(name(gap.relay())) + " is the relay between " + name(ends.one()) + " and "
                        + name(ends.other()) + ", but " + obstacle + ".",
                gap.relay().equals(facts.self()) ? null : gap.relay(),
                null,
                ends.collection());
    }

    private String name(@Nullable PeerKey peer) {
        if (peer == null) {
            return "the server";
        }
        return peer.equals(facts.self()) ? "this peer" : facts.name(peer);
    }
}
