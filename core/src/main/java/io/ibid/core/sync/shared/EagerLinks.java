package io.ibid.core.sync.shared;

import java.util.ArrayList;
import java.util.List;

/**
 * Over which sessions this database is sent changes, and over which only word of them, because another one brings them first. Of all that bring the
 * same one is enough. Loop only.
 */
public final class EagerLinks {
    private final List<Link> eager = new ArrayList<>();
    private final List<Link> lazy = new ArrayList<>();

    /** A session as seen from the end that wants the changes. */
    public interface Link {
        /** The last one that brought changes has ended. */
        void becomeEager();
    }

    /** It is sent changes, as every one in the beginning. */
    public void eager(Link link) {
        lazy.remove(link);
        if (!eager.contains(link)) {
            eager.add(link);
        }
    }

    /** Whether another one is sent changes, so that this one need not be. */
    public boolean areEnoughWithout(Link link) {
        return eager.stream().anyMatch(other -> other != link);
    }

    /** It only tells which changes there are. */
    public void lazy(Link link) {
        eager.remove(link);
        lazy.add(link);
    }

    /** Its session is over. */
    public void ended(Link link) {
        lazy.remove(link);
        if (eager.remove(link) && eager.isEmpty()) {
            List.copyOf(lazy).forEach(Link::becomeEager);
        }
    }
}
