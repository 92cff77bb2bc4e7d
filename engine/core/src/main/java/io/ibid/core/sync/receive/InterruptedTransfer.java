package io.ibid.core.sync.receive;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.sync.peer.RemotePeer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What an ended session leaves to the next one with the same sender.
 *
 * @param peer the remote peer that has claimed the sender's store id
 * @param grant the rights under which the sender has picked the changes; null after a restart without a lane
 * @param lanes the lanes that can resume from a checkpoint
 * @param reusable all staged changes, those of the lanes included, for {@link ReusableSegments}
 */
record InterruptedTransfer(PeerKey peer, @Nullable Grant grant, List<InterruptedLane> lanes, List<Segment> reusable) {
    boolean isEmpty() {
        return lanes.isEmpty() && reusable.isEmpty();
    }

    boolean isFlushed() {
        return Segment.areFlushed(reusable) && lanes.stream().allMatch(lane -> Segment.areFlushed(lane.segments()));
    }

    /** Discards the lanes that must start again. Their changes stay reusable. */
    InterruptedTransfer withoutLanes(Predicate<InterruptedLane> isVoid) {
        lanes.stream().filter(isVoid).forEach(InterruptedLane::discard);
        return new InterruptedTransfer(
                peer, grant, lanes.stream().filter(isVoid.negate()).toList(), reusable);
    }

    /**
     * Discards the changes that must not pass to the next session, under whose rights they would be applied. A lane
     * needs the same user and rights. A segment may also pass to another login of the same peer, but not to another
     * peer, because its hash does not cover its values.
     */
    InterruptedTransfer passedTo(RemotePeer next) {
        if (grant != null
                && next.grant().userId().equals(grant.userId())
                && next.grant().permissions().equals(grant.permissions())) {
            return this;
        }
        if (next.peerKey().equals(peer)) {
            return withoutLanes(any -> true);
        }
        discard();
        return new InterruptedTransfer(peer, grant, List.of(), List.of());
    }

    /** Leaves the reusable segments to the caller. */
    InterruptedTransfer onlyLanes() {
        return new InterruptedTransfer(peer, grant, lanes, List.of());
    }

    void discard() {
        lanes.forEach(InterruptedLane::discard);
        reusable.forEach(Segment::discard);
    }
}
