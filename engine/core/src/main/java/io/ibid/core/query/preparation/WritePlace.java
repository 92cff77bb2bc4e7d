package io.ibid.core.query.preparation;

import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A place in a document that is being written. Its path and its former value are computed on demand, because a valid
 * write needs neither. Confined to one check.
 */
final class WritePlace {
    private static final int NO_INDEX = -1;

    private final WriteCheck.Former former;
    private final @Nullable WritePlace parent;
    private final String name;
    private final int index;

    /** For an element of an array, its new value. */
    private final Value element;

    private @Nullable Value stored;
    private @Nullable Value shown;

    /** The elements of {@link #shown}, by {@link #identity}. */
    private @Nullable Map<Value, Value> shownElements;

    /** Creates the place of the whole document. */
    WritePlace(WriteCheck.Former former) {
        this(former, null, "", NO_INDEX, Value.MISSING);
    }

    private WritePlace(WriteCheck.Former former, @Nullable WritePlace parent, String name, int index, Value element) {
        this.former = former;
        this.parent = parent;
        this.name = name;
        this.index = index;
        this.element = element;
    }

    WritePlace field(String key) {
        return new WritePlace(former, this, key, NO_INDEX, Value.MISSING);
    }

    WritePlace element(int position, Value value) {
        return new WritePlace(former, this, name, position, value);
    }

    String name() {
        return name;
    }

    boolean isDocument() {
        return parent == null;
    }

    boolean isElement() {
        return index != NO_INDEX;
    }

    String path() {
        if (parent == null || parent.isDocument()) {
            return name;
        }
        return parent.path() + (index == NO_INDEX ? "." + name : "[" + index + "]");
    }

    /** Returns whether an object is stored here, so that a written map is merged into it. An element is replaced. */
    boolean holdsObject() {
        return stored() instanceof Value.Struct;
    }

    private Value stored() {
        if (stored == null) {
            stored = parent == null ? former.stored() : index == NO_INDEX ? fieldOf(parent.stored()) : Value.MISSING;
        }
        return stored;
    }

    /** Returns the value that the statement reads here before it writes. */
    Value shown() {
        if (shown == null) {
            shown = parent == null
                    ? former.shown()
                    : index == NO_INDEX ? fieldOf(parent.shown()) : parent.shownElement(element);
        }
        return shown;
    }

    private Value fieldOf(Value object) {
        return object instanceof Value.Struct fields ? fields.get(name) : Value.MISSING;
    }

    private Value shownElement(Value written) {
        if (shownElements == null) {
            shownElements = new TreeMap<>(ValueOrder.TOTAL);
            if (shown() instanceof Value.Array(List<Value> elements)) {
                for (Value each : elements) {
                    shownElements.put(identity(each), each);
                }
            }
        }
        return shownElements.getOrDefault(identity(written), Value.MISSING);
    }

    private static Value identity(Value element) {
        return element instanceof Value.Struct fields && fields.get(FieldShape.ID) instanceof Value.Text id
                ? id
                : element;
    }
}
