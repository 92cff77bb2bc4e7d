package io.ibid.core.store.image;

import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/**
 * The ranges of commits that other users have made before and between a user's logins. That user's copies have no
 * change from these commits, and so hold none of them back.
 *
 * @param bounds in ascending order, for each range the commit before it and its last commit. The last bound is missing
 *     while the user is away
 */
public record Absences(List<Long> bounds) {
    /** Older ranges are dropped, so that their commits wait for the user's copies too. */
    public static final int COUNT_MAX = 100;

    /** The absences of a user whom the store does not know. */
    public static final Absences ALWAYS = new Absences(List.of(0L));

    private static final String NAMESPACE = "absences";

    public static Absences of(Image image, int user) {
        List<Long> bounds = new ArrayList<>();
        if (LocalStateTable.get(image.snapshot(), NAMESPACE, Integer.toString(user)) instanceof Value.Array stored) {
            stored.elements().forEach(bound -> bounds.add(((Value.Int) bound).value()));
        }
        return new Absences(bounds);
    }

    public SidePut put(int user) {
        List<Value> stored = bounds.stream().<Value>map(Value::of).toList();
        return LocalStateTable.put(NAMESPACE, Integer.toString(user), new Value.Array(stored));
    }

    /** Begins an absence: the user's copies get no change after this commit. */
    public Absences leaving(long commit) {
        return isAway() ? this : with(commit);
    }

    /** Ends an absence: the commits after this one are the user's. */
    public Absences returning(long commit) {
        return isAway() ? with(commit) : this;
    }

    /**
     * Returns the absences of a user who is away, and has left no copies. Only the stay of the device's first user still
     * matters, because that user's writes have no mark that names their author.
     */
    public Absences withoutLaterStays() {
        boolean hasFirstBound = !bounds.isEmpty() && bounds.size() / 2 < COUNT_MAX;
        return hasFirstBound ? new Absences(List.of(bounds.getFirst())) : ALWAYS;
    }

    private boolean isAway() {
        return bounds.size() % 2 == 1;
    }

    private Absences with(long bound) {
        List<Long> next = new ArrayList<>(bounds);
        next.add(bound);
        return new Absences(next.size() / 2 > COUNT_MAX ? next.subList(2, next.size()) : next);
    }

    public boolean contains(long commit) {
        return bounds.stream().filter(bound -> bound < commit).count() % 2 == 1;
    }
}
