package io.ibid.core.crdt;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The set of events that a document state includes. For each actor it holds the time of the latest event, which stands
 * for all events of that actor up to then. Sorted by actor; an actor without events has no entry. Immutable.
 */
public final class VersionVector {

    public static final VersionVector EMPTY = new VersionVector(new Actor[0], new long[0]);

    /** Up to this size, a scan finds an actor faster than a binary search. */
    private static final int SCANNED_ACTORS_MAX = 16;

    private final Actor[] actors;
    private final long[] hlcs;

    private VersionVector(Actor[] actors, long[] hlcs) {
        this.actors = actors;
        this.hlcs = hlcs;
    }

    /** Returns the events of one actor up to a time. */
    public static VersionVector of(Actor actor, long hlc) {
        if (hlc == 0) {
            throw new IllegalArgumentException("no event has the time 0");
        }
        return new VersionVector(new Actor[] {actor}, new long[] {hlc});
    }

    /**
     * Takes ownership of the two parallel arrays.
     *
     * @throws IllegalArgumentException unless the actors ascend strictly and no time is 0
     */
    public static VersionVector ofSorted(Actor[] actors, long[] hlcs) {
        if (actors.length != hlcs.length) {
            throw new IllegalArgumentException(actors.length + " actors, but " + hlcs.length + " times");
        }
        for (int i = 0; i < actors.length; i++) {
            if (hlcs[i] == 0 || (i > 0 && actors[i - 1].compareTo(actors[i]) >= 0)) {
                throw new IllegalArgumentException("entry " + i + " of a version vector is 0 or out of order");
            }
        }
        return actors.length == 0 ? EMPTY : new VersionVector(actors, hlcs);
    }

    public int size() {
        return actors.length;
    }

    public boolean isEmpty() {
        return actors.length == 0;
    }

    public Actor actor(int index) {
        return actors[index];
    }

    public long hlc(int index) {
        return hlcs[index];
    }

    /** Returns the entry's position, or {@code -(insertion point) - 1}. */
    public int indexOf(Actor actor) {
        for (int i = 0; i < actors.length && actors.length <= SCANNED_ACTORS_MAX; i++) {
            if (actors[i].low() == actor.low() && actors[i].high() == actor.high()) {
                return i;
            }
        }
        return Arrays.binarySearch(actors, actor);
    }

    /** Returns the time of the actor's latest event, 0 when there is none. */
    public long get(Actor actor) {
        if (actors.length == 1) {
            return actors[0].equals(actor) ? hlcs[0] : 0;
        }
        int index = indexOf(actor);
        return index < 0 ? 0 : hlcs[index];
    }

    public boolean covers(Dot dot) {
        return Long.compareUnsigned(get(dot.actor()), dot.hlc()) >= 0;
    }

    /** Whether the other vector includes every event of this one. */
    @SuppressWarnings("ReferenceEquality") // saves the scan when a vector is compared with itself
    public boolean isAtMost(VersionVector other) {
        if (this == other) {
            return true;
        }
        int next = 0;
        for (int i = 0; i < actors.length; i++) {
            // Two versions of a document share most actors, so the next entry usually saves a search.
            int match = next < other.size() && other.actors[next].equals(actors[i]) ? next : other.indexOf(actors[i]);
            if (match < 0 || Long.compareUnsigned(hlcs[i], other.hlcs[match]) > 0) {
                return false;
            }
            next = match + 1;
        }
        return true;
    }

    /** Returns the union of both sets of events. If one vector includes the other, that instance is returned. */
    public VersionVector join(VersionVector other) {
        if (other.isAtMost(this)) {
            return this;
        }
        if (this.isAtMost(other)) {
            return other;
        }
        Actor[] joinedActors = new Actor[size() + other.size()];
        long[] joinedHlcs = new long[joinedActors.length];
        int n = 0;
        for (int i = 0, j = 0; i < size() || j < other.size(); n++) {
            int order = i == size() ? 1 : j == other.size() ? -1 : actors[i].compareTo(other.actors[j]);
            joinedActors[n] = order <= 0 ? actors[i] : other.actors[j];
            long left = order <= 0 ? hlcs[i++] : 0;
            long right = order >= 0 ? other.hlcs[j++] : 0;
            joinedHlcs[n] = Long.compareUnsigned(left, right) >= 0 ? left : right;
        }
        return new VersionVector(Arrays.copyOf(joinedActors, n), Arrays.copyOf(joinedHlcs, n));
    }

    /** Returns this vector with the event added, and so with all earlier events of its actor. */
    public VersionVector with(Dot dot) {
        int index = indexOf(dot.actor());
        if (index >= 0) {
            if (Long.compareUnsigned(hlcs[index], dot.hlc()) >= 0) {
                return this;
            }
            long[] raised = hlcs.clone();
            raised[index] = dot.hlc();
            return new VersionVector(actors, raised);
        }
        return join(of(dot.actor(), dot.hlc()));
    }

    /** Returns the entries whose latest event is selected. */
    public VersionVector filter(Predicate<Dot> isSelected) {
        Actor[] keptActors = new Actor[size()];
        long[] keptHlcs = new long[size()];
        int n = 0;
        for (int i = 0; i < size(); i++) {
            if (isSelected.test(new Dot(hlcs[i], actors[i]))) {
                keptActors[n] = actors[i];
                keptHlcs[n++] = hlcs[i];
            }
        }
        return n == size() ? this : ofSorted(Arrays.copyOf(keptActors, n), Arrays.copyOf(keptHlcs, n));
    }

    /** Returns the greatest event, {@link Dot#ZERO} when empty. */
    public Dot greatest() {
        Dot greatest = Dot.ZERO;
        for (int i = 0; i < size(); i++) {
            greatest = Dot.max(greatest, new Dot(hlcs[i], actors[i]));
        }
        return greatest;
    }

    /** Returns the greatest time of all entries (unsigned), 0 when empty. */
    public long maxHlc() {
        long max = 0;
        for (long hlc : hlcs) {
            max = Long.compareUnsigned(hlc, max) > 0 ? hlc : max;
        }
        return max;
    }

    /** Writes the number of entries, and for each entry the actor's 16 bytes and the time as a varint. */
    public void write(ByteWriter out) {
        out.varint(size());
        for (int i = 0; i < size(); i++) {
            out.fixed64(actors[i].high());
            out.fixed64(actors[i].low());
            out.varint(hlcs[i]);
        }
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @throws MalformedException if the bytes are invalid
     */
    public static VersionVector read(ByteReader in) {
        int size = in.count(Actor.LENGTH + 1);
        Actor[] actors = new Actor[size];
        long[] hlcs = new long[size];
        for (int i = 0; i < size; i++) {
            actors[i] = new Actor(in.fixed64(), in.fixed64());
            hlcs[i] = in.varint();
        }
        return ofReceived(actors, hlcs);
    }

    /** As {@link #ofSorted}, for untrusted input. */
    static VersionVector ofReceived(Actor[] actors, long[] hlcs) {
        try {
            return ofSorted(actors, hlcs);
        } catch (IllegalArgumentException e) {
            throw new MalformedException("a version vector is out of order or has a timestamp of 0");
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof VersionVector that
                        && Arrays.equals(hlcs, that.hlcs)
                        && Arrays.equals(actors, that.actors));
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(actors) * 31 + Arrays.hashCode(hlcs);
    }

    /** Returns {@code {actor:hlc, …}} in hexadecimal. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("{");
        for (int i = 0; i < actors.length; i++) {
            text.append(i == 0 ? "" : ", ").append(actors[i]).append(':').append(Long.toHexString(hlcs[i]));
        }
        return text.append('}').toString();
    }
}
