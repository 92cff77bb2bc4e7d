package io.ibid.core.crdt;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The event table of a document: for each dot that still has a cell, the local commit at which it arrived. The table is
 * local and never sent. It finds the changes since a commit of this store. All cells of an event arrive together, so a
 * document usually has one to four entries, however many fields it has. Sorted by dot. Immutable.
 */
public final class Arrivals {

    /** The commit of a dot that is written but not committed yet. It is greater than all real commits. */
    public static final long PENDING = Long.MAX_VALUE;

    public static final Arrivals NONE = new Arrivals(new Dot[0], new long[0]);

    /** Up to this size, a scan finds a dot faster than a binary search. */
    private static final int SCANNED_DOTS_MAX = 16;

    private static final Slots NO_SLOTS = new Slots(0);

    private final Dot[] dots;
    private final long[] commits;

    private Arrivals(Dot[] dots, long[] commits) {
        this.dots = dots;
        this.commits = commits;
    }

    /**
     * Takes ownership of the two parallel arrays.
     *
     * @throws IllegalArgumentException unless the dots ascend strictly
     */
    public static Arrivals ofSorted(Dot[] dots, long[] commits) {
        if (dots.length != commits.length) {
            throw new IllegalArgumentException(dots.length + " dots, but " + commits.length + " commits");
        }
        for (int i = 1; i < dots.length; i++) {
            if (dots[i - 1].compareTo(dots[i]) >= 0) {
                throw new IllegalArgumentException("the event table is out of order");
            }
        }
        return new Arrivals(dots, commits);
    }

    public int size() {
        return dots.length;
    }

    public Dot dot(int index) {
        return dots[index];
    }

    public long commit(int index) {
        return commits[index];
    }

    /** Returns the dot's position, or a negative number. */
    public int indexOf(Dot dot) {
        return dots.length > SCANNED_DOTS_MAX ? Arrays.binarySearch(dots, dot) : scan(dots, dots.length, dot);
    }

    /** Returns the commit at which the dot arrived, or {@link #PENDING} for an unknown dot. */
    public long get(Dot dot) {
        if (dots.length == 1) {
            return dots[0].equals(dot) ? commits[0] : PENDING;
        }
        int index = indexOf(dot);
        return index < 0 ? PENDING : commits[index];
    }

    /** Returns the table of exactly the dots that have a cell in the slots. New dots arrive at the given commit. */
    Arrivals restrictedTo(Slots slots, long commit) {
        return restrictedTo(distinctDots(slots), commit);
    }

    /** Returns the table in which each pending dot has its commit of the other table, if that has one. */
    Arrivals completedBy(Arrivals other) {
        long[] arrived = new long[dots.length];
        for (int i = 0; i < dots.length; i++) {
            arrived[i] = commits[i] == PENDING ? other.get(dots[i]) : commits[i];
        }
        return new Arrivals(dots, arrived);
    }

    /** Returns the table of exactly these dots, which may repeat. New dots are {@link #PENDING}. */
    public Arrivals of(Dot[] cells) {
        return restrictedTo(cells.length == 1 ? cells : distinctDots(cells, NO_SLOTS), PENDING);
    }

    /**
     * Returns the table after a local event, of these slots and of further cells with these dots unless null. The event
     * is later than all that this table has, so nothing needs sorting unless it has added the start of a counter.
     */
    public Arrivals retaining(@Nullable Dot[] cells, Slots slots) {
        @Nullable Dot[] kept = new Dot[dots.length + 1];
        place(cells, kept);
        Dot[] ofSlots = distinctDots(slots);
        for (Dot dot : ofSlots) {
            if (CounterStarts.isShared(dot) && indexOf(dot) < 0) {
                return restrictedTo(distinctDots(cells, slots), PENDING);
            }
        }
        place(ofSlots, kept);
        Dot[] live = new Dot[kept.length];
        long[] arrived = new long[kept.length];
        int n = 0;
        for (int i = 0; i < kept.length; i++) {
            Dot dot = kept[i];
            if (dot != null) {
                live[n] = dot;
                arrived[n++] = i < dots.length ? commits[i] : PENDING;
            }
        }
        return ofSorted(Arrays.copyOf(live, n), Arrays.copyOf(arrived, n));
    }

    /** Puts each dot at its position in this table, and a new one last. */
    private void place(@Nullable Dot[] cells, @Nullable Dot[] kept) {
        for (int i = 0; i < cells.length; i++) {
            Dot dot = cells[i];
            if (dot != null && (i == 0 || !dot.equals(cells[i - 1]))) {
                int index = indexOf(dot);
                kept[index < 0 ? dots.length : index] = dot;
            }
        }
    }

    /** Returns the table of a new document that has these slots, and further cells with these dots unless null. */
    public static Arrivals pending(@Nullable Dot[] cells, Slots slots) {
        Dot[] dots = distinctDots(cells, slots);
        long[] commits = new long[dots.length];
        Arrays.fill(commits, PENDING);
        return new Arrivals(dots, commits);
    }

    private Arrivals restrictedTo(Dot[] live, long commit) {
        long[] arrived = new long[live.length];
        for (int i = 0; i < live.length; i++) {
            long known = get(live[i]);
            arrived[i] = known == PENDING ? commit : known;
        }
        return new Arrivals(live, arrived);
    }

    /** Returns the dots of all cells, each once, sorted. */
    static Dot[] distinctDots(Slots slots) {
        return distinctDots(NONE.dots, slots);
    }

    private static Dot[] distinctDots(@Nullable Dot[] cells, Slots slots) {
        Dot[] found = new Dot[cells.length + 4];
        int n = 0;
        for (int i = 0; i < cells.length; i++) {
            Dot dot = cells[i];
            if (dot != null && (i == 0 || !dot.equals(cells[i - 1])) && !isAmongFirst(found, n, dot)) {
                found[n++] = dot;
            }
        }
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.slot(i);
            for (int j = 0; j < slot.size(); j++) {
                Dot dot = slot.dot(j);
                if (isAmongFirst(found, n, dot)) {
                    continue;
                }
                if (n == found.length) {
                    found = Arrays.copyOf(found, n * 2);
                }
                found[n++] = dot;
            }
        }
        return sortedOnce(found, n);
    }

    private static Dot[] sortedOnce(Dot[] found, int n) {
        Arrays.sort(found, 0, n);
        int distinct = 0;
        for (int i = 0; i < n; i++) {
            if (distinct == 0 || !found[distinct - 1].equals(found[i])) {
                found[distinct++] = found[i];
            }
        }
        return Arrays.copyOf(found, distinct);
    }

    /** Checks the first few dots, which make up nearly all documents. The later sort removes any other duplicates. */
    private static boolean isAmongFirst(Dot[] found, int n, Dot dot) {
        return scan(found, Math.min(n, SCANNED_DOTS_MAX), dot) >= 0
                || (n > SCANNED_DOTS_MAX && found[n - 1].equals(dot));
    }

    private static int scan(Dot[] dots, int size, Dot dot) {
        long hlc = dot.hlc();
        for (int i = 0; i < size; i++) {
            if (dots[i].hlc() == hlc && dots[i].equals(dot)) {
                return i;
            }
        }
        return -1;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Arrivals that && Arrays.equals(dots, that.dots) && Arrays.equals(commits, that.commits);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(dots) * 31 + Arrays.hashCode(commits);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("{");
        for (int i = 0; i < dots.length; i++) {
            text.append(i == 0 ? "" : ", ").append(dots[i]).append('@').append(commits[i]);
        }
        return text.append('}').toString();
    }
}
