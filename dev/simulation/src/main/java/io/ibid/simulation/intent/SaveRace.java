package io.ibid.simulation.intent;

import io.ibid.core.value.Value;
import io.ibid.simulation.oracle.Violation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * What has become of an order after one user has saved a form, while a colleague has edited the order.
 *
 * @param order the order when the peers had come to rest
 * @param values see {@link OrderScreen#valuesAndSiblings}
 */
record SaveRace(Value.Struct order, Map<String, String> values) {
    /** When the colleague's edit reaches the peer that saves. */
    enum EditArrival {
        BEFORE_SAVE,
        AFTER_SAVE
    }

    /** Throws a {@link Violation} unless the races of two plays of one history have the same values and siblings. */
    static void compare(List<SaveRace> before, List<SaveRace> after) {
        for (int i = 0; i < before.size(); i++) {
            before.get(i).requireSameValues(after.get(i));
            if (!before.get(i).order.equals(after.get(i).order)) {
                return; // lines that both users have placed stand in another order, so the next edits differ
            }
        }
    }

    private void requireSameValues(SaveRace late) {
        Set<String> paths = new TreeSet<>(values.keySet());
        paths.addAll(late.values.keySet());
        for (String path : paths) {
            if (!Objects.equals(values.get(path), late.values.get(path))) {
                throw new Violation(
                        "arrival",
                        "%s: %s if the edit arrives before the save, but %s if it arrives later"
                                .formatted(
                                        path,
                                        values.getOrDefault(path, "none"),
                                        late.values.getOrDefault(path, "none")));
            }
        }
    }
}
