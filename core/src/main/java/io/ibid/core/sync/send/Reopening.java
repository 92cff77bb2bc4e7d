package io.ibid.core.sync.send;

import io.ibid.core.error.Ablation;
import io.ibid.core.sync.peer.RemotePeer;
import org.jspecify.annotations.Nullable;

/**
 * Goes again through collections of which a filter has kept something from the partner and does so no more. What was live travels on a backfill
 * until the partner has it, so that other changes need not wait. Loop only.
 */
final class Reopening {
    private final FilterTags tags;
    private final SendLanes lanes;
    private final boolean takesLanes;
    private final boolean ignoresTags;
    private @Nullable SendLane unannounced;

    Reopening(FilterTags tags, SendLanes lanes, RemotePeer partner, Ablation ablation) {
        this.tags = tags;
        this.lanes = lanes;
        this.takesLanes = partner.takesLanes();
        this.ignoresTags = ablation.has(Ablation.Switch.NOTAG);
    }

    /** Looks at the filter. */
    void look() {
        for (String collection : tags.opened()) {
            if (!ignoresTags) {
                reopen(collection);
            }
        }
    }

    private void reopen(String collection) {
        for (SendLane lane : lanes.all()) {
            LaneSubscriptions interest = lane.interest();
            if (!interest.concerns(collection)) {
                continue;
            }
            if (lane == lanes.live() && takesLanes) {
                SendLane other = unannounced == null ? lanes.backfill() : unannounced;
                interest.reopenOn(other.interest(), collection);
                unannounced = other;
            } else {
                interest.reopen(collection);
                lane.moveBackTo(0);
            }
        }
    }

    /** The backfill that the partner must be told of; null for none. */
    @Nullable
    SendLane take() {
        SendLane lane = unannounced;
        unannounced = null;
        return lane;
    }
}
