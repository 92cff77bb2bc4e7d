package io.ibid.legacy;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A path in a document that is being updated: {@code document.get("owner").get("name").set("Bob")}. */
public final class DittoMutableDocumentPath extends DittoPathValue {
    private final DocumentEdit edit;
    private final List<Object> path;

    DittoMutableDocumentPath(DocumentEdit edit, List<Object> path) {
        this.edit = edit;
        this.path = path;
    }

    /**
     * Returns the path to a field of the map at this path. Writing that field replaces any other value at this path by
     * a map.
     */
    public DittoMutableDocumentPath get(String key) {
        return longer(key);
    }

    /**
     * Returns the path to an element of the list at this path, counted from 0. Writing just past the last element
     * appends one.
     */
    public DittoMutableDocumentPath get(int index) {
        return longer(index);
    }

    private DittoMutableDocumentPath longer(Object step) {
        List<Object> longer = new ArrayList<>(path);
        longer.add(step);
        return new DittoMutableDocumentPath(edit, List.copyOf(longer));
    }

    @Override
    public @Nullable Object getValue() {
        return edit.value(path);
    }

    /**
     * Replaces the value at this path. A {@link DittoCounter} starts a new counter. A change inside a list writes the
     * whole list.
     */
    public void set(@Nullable Object value) {
        edit.set(path, value);
    }

    /**
     * Like {@link #set(Object)}, but optionally only as a default.
     *
     * @param isDefault if true, the value is written only if the path has none on this peer, so it does not overwrite a
     *     write that this peer has seen
     */
    public void set(@Nullable Object value, boolean isDefault) {
        if (!isDefault || getValue() == null) {
            set(value);
        }
    }

    /** Removes the field, or the element from its list. Does nothing if there is none. */
    public void remove() {
        edit.remove(path);
    }

    /** Returns the counter at this path. If there is none, the first increment creates it. */
    public DittoMutableCounter counter() {
        return new DittoMutableCounter(edit, path);
    }

    /** Returns the counter at this path, or null if the value is not a number. */
    public @Nullable DittoMutableCounter getCounter() {
        return getValue() instanceof Number ? counter() : null;
    }
}
