package io.ibid.core.crdt;

import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import org.jspecify.annotations.Nullable;

/**
 * A document as readers see it. It is a pure function of the state, so replicas with equal vectors show the same
 * values.
 *
 * @param exists whether the document has an INSERT that no DELETE has removed
 * @param root the fields, with all type variants
 */
public record Reading(boolean exists, Node.Branch root) {

    /** Whether readers see the document: it exists, or a field has survived a DELETE and such husks are shown. */
    public boolean visible(boolean hideHusks) {
        return exists || (!hideHusks && root.size() > 0);
    }

    /** Returns the field at the path, following both shown and hidden maps, or null if there is none. */
    public @Nullable Field field(Path path) {
        Node.Branch branch = root;
        Field field = null;
        for (int i = 0; i < path.depth(); i++) {
            field = branch == null ? null : branch.field(path.keys().get(i));
            if (field == null) {
                return null;
            }
            branch = field.variant(FieldType.MAP) instanceof Node.Branch map ? map : null;
        }
        return field;
    }
}
