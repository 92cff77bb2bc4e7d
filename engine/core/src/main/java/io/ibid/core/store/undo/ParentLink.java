package io.ibid.core.store.undo;

import io.ibid.core.value.Path;
import java.util.List;

/**
 * A foreign key between the tables of two collections.
 *
 * @param from the paths in a child's document, which may lie in its {@code _id}
 * @param to the corresponding paths in its parent's document
 * @param cascades whether the deletion of a parent deletes or changes its children
 * @param isToSequenceKey whether two inserts of one parent's id mean different rows
 */
public record ParentLink(
        String child, List<Path> from, String parent, List<Path> to, boolean cascades, boolean isToSequenceKey) {}
