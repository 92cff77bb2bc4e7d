package io.ibid.core.sync.receive;

import io.ibid.core.auth.Grant;
import java.util.List;
import java.util.function.Predicate;

/**
 * What an ended session leaves to the next one with the same sender.
 *
 * @param grant the rights under which the sender has picked the changes
 * @param lanes the lanes that can resume from a checkpoint
 * @param reusable all staged changes, those of the lanes included, for {@link ReusableSegments}
 */
record InterruptedTransfer(Grant grant, List<InterruptedLane> lanes, List<Segment> reusable) {
    boolean isEmpty() {
        return lanes.isEmpty() && reusable.isEmpty();
    }

    /** Discards the lanes that must start again. Their changes stay reusable. */
    InterruptedTransfer withoutLanes(Predicate<InterruptedLane> isVoid) {
        lanes.stream().filter(isVoid).forEach(InterruptedLane::discard);
        return new InterruptedTransfer(
                grant, lanes.stream().filter(isVoid.negate()).toList(), reusable);
    }

    /** A lane is applied under the rights of the session that closes it, so it must not pass from one user or set of rules to another. */
    InterruptedTransfer under(Grant next) {
        return withoutLanes(any ->
                !next.userId().equals(grant.userId()) || !next.permissions().equals(grant.permissions()));
    }

    void discard() {
        lanes.forEach(InterruptedLane::discard);
        reusable.forEach(Segment::discard);
    }
}
