package io.ibid.core.crdt;

import io.ibid.core.value.FieldType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of one key of a map: one variant for each type, of which the last written one is shown.
 *
 * @param shown the variant with the greatest dot; the greater type rank breaks a tie
 * @param hidden the other variants, in descending order; nearly always empty
 */
public record Field(Node shown, List<Node> hidden) {

    /** Returns the variant of a type, shown or hidden, or null. */
    public @Nullable Node variant(FieldType type) {
        if (shown.type() == type) {
            return shown;
        }
        for (Node node : hidden) {
            if (node.type() == type) {
                return node;
            }
        }
        return null;
    }
}
