package io.ibid.core.store.image;

import io.ibid.core.auth.HeldSets;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The sets of a device's logins in its local state. Each {@linkplain LoginTable user} has members; the rest exists once, for
 * the present user or for the device. Stateless.
 */
public final class SetTable {
    private static final String NAMESPACE = "sets";
    private static final String STATE = "state";
    private static final String CLEANUP = "cleanup";

    private SetTable() {}

    /**
     * The sets of the present user.
     *
     * <p>Invariant: while a set is incomplete, there is no epoch.
     *
     * @param incomplete the sets that may lack the values of documents which the user rightfully holds. The absence of a
     *     value from such a set evicts nothing
     */
    public record State(HeldSets held, List<String> incomplete) {
        public State {
            if (!incomplete.isEmpty() && held.epoch() != HeldSets.NO_EPOCH) {
                throw new AssertionError("the incomplete sets " + incomplete + " have an epoch");
            }
        }
    }

    public static SetRows members(Image image, int user) {
        return SetRows.read(image, Integer.toString(user));
    }

    private static SetRows pending(Image image) {
        return SetRows.read(image, "pending");
    }

    /** Returns the lost values whose documents may not be evicted yet. */
    public static SetRows unswept(Image image) {
        return SetRows.read(image, "unswept");
    }

    /** Returns the values that the present user has lost, and those of former users. */
    public static SetRows former(Image image) {
        return SetRows.read(image, "former");
    }

    /** Returns null if the present user's login has no sets, or if rows of them are lost. */
    public static @Nullable State state(Image image) {
        LoginTable.User user = LoginTable.present(image);
        if (user == null
                || user.setRules() == null
                || !(LocalStateTable.get(image.snapshot(), NAMESPACE, STATE) instanceof Value.Struct fields)
                || !(fields.get("epoch") instanceof Value.Int(long epoch))
                || !(fields.get("evaluatedAt") instanceof Value.Int(long evaluatedAtMs))
                || !(fields.get("incomplete") instanceof Value.Array(List<Value> names))) {
            return null;
        }
        State state = new State(
                new HeldSets(
                        members(image, user.number()).members(), pending(image).members(), epoch, evaluatedAtMs),
                names.stream().map(name -> ((Value.Text) name).value()).toList());
        return encode(state).equals(fields) && unswept(image).isIntact() ? state : null;
    }

    /** Returns whether rows of the present user's sets are lost. */
    public static boolean isDamaged(Image image) {
        LoginTable.User user = LoginTable.present(image);
        return user != null && user.setRules() != null && state(image) == null;
    }

    /** Returns the writes that give the user, who is or becomes the present one, this state. Null stands for no sets. */
    public static List<SidePut> changeTo(Image image, int user, @Nullable State next) {
        HeldSets held = next == null ? HeldSets.NONE : next.held;
        List<SidePut> puts = new ArrayList<>(members(image, user).changeTo(image, held.members()));
        puts.addAll(pending(image).changeTo(image, held.pending()));
        Value encoded = next == null ? null : encode(next);
        if (!Objects.equals(encoded, LocalStateTable.get(image.snapshot(), NAMESPACE, STATE))) {
            puts.add(LocalStateTable.put(NAMESPACE, STATE, encoded));
        }
        return puts;
    }

    /** Returns the write after which the sets count as damaged. */
    public static SidePut stateRemoval() {
        return LocalStateTable.put(NAMESPACE, STATE, null);
    }

    private static Value.Struct encode(State state) {
        return Value.Struct.builder()
                .put("epoch", Value.of(state.held.epoch()))
                .put("evaluatedAt", Value.of(state.held.evaluatedAtMs()))
                .put(
                        "incomplete",
                        new Value.Array(
                                state.incomplete.stream().<Value>map(Value::of).toList()))
                .put("members", Value.of(SetRows.hashOf(state.held.members())))
                .put("pending", Value.of(SetRows.hashOf(state.held.pending())))
                .build();
    }

    /** Returns the number of sweeps that may have left blobs or delivered copies of forbidden documents. */
    public static long dueCleanups(Image image) {
        return LocalStateTable.get(image.snapshot(), NAMESPACE, CLEANUP) instanceof Value.Int(long count) ? count : 0;
    }

    public static SidePut putDueCleanups(long count) {
        return LocalStateTable.put(NAMESPACE, CLEANUP, count == 0 ? null : Value.of(count));
    }
}
