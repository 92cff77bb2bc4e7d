package io.ibid.core.store.record;

import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Field;
import io.ibid.core.crdt.Node;
import io.ibid.core.crdt.Reading;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.value.BinaryWriter;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the value of a document that is not plain, and tracks which slots that value fully expresses. These are the
 * shown slots that hold exactly one cell, a register or an attachment. Used once.
 */
final class Leaves {

    private final Slots slots;
    private final Reading reading;
    private final @Nullable ClosedEntries closed;
    private final Runnable onField;
    private final List<String> keys = new ArrayList<>();
    private final BitSet expressed = new BitSet();
    private @Nullable Dot[] dots = new Dot[32];
    private int size;
    private boolean isTyped;
    private boolean isHidden;

    /**
     * @param closed the entries of a list that the document lacks, if any
     * @param onField runs before each field is written, and may end the work by an exception
     */
    Leaves(Document document, @Nullable ClosedEntries closed, Runnable onField) {
        this.onField = onField;
        this.closed = closed;
        this.slots = document.slots();
        this.reading = document.reading();
    }

    /** Returns the {@link RecordFlags}, which are complete only after {@link #write}. */
    int flags() {
        if (!reading.visible(false)) {
            return RecordFlags.TOMBSTONE;
        }
        return (reading.exists() ? RecordFlags.EXISTS : 0)
                | (reading.root().size() > 0 ? RecordFlags.FIELDS : 0)
                | (isTyped ? RecordFlags.TYPED : 0)
                | (isHidden ? RecordFlags.HIDDEN : 0);
    }

    void write(BinaryWriter out) {
        branch(out, reading.root());
    }

    private void branch(BinaryWriter out, Node.Branch branch) {
        if (closed != null && closed.isAt(keys)) {
            closed.write(out, branch, this);
            return;
        }
        out.beginMap(branch.size());
        for (int i = 0; i < branch.size(); i++) {
            entry(out, branch, i);
        }
        out.endMap();
    }

    /** Writes the name and the value of one field of the current map. */
    void entry(BinaryWriter out, Node.Branch branch, int index) {
        onField.run();
        out.key(branch.name(index));
        keys.add(branch.name(index));
        field(out, branch.field(index));
        keys.removeLast();
    }

    private void field(BinaryWriter out, Field field) {
        isHidden |= !field.hidden().isEmpty();
        isTyped |= field.shown().type() != FieldType.REGISTER;
        switch (field.shown()) {
            case Node.Branch map -> branch(out, map);
            case Node.Leaf leaf -> leaf(out, leaf);
        }
    }

    private void leaf(BinaryWriter out, Node.Leaf leaf) {
        VariantChoice.leaf(out, leaf);
        if (leaf.type() == FieldType.REGISTER || leaf.type() == FieldType.ATTACHMENT) {
            add(slots.indexOf(new SlotKey(new Path(keys), leaf.type())));
        }
    }

    /** Records the event of the next leaf. */
    void addDot(@Nullable Dot dot) {
        if (size == dots.length) {
            dots = Arrays.copyOf(dots, size * 2);
        }
        dots[size++] = dot;
    }

    private void add(int slot) {
        // A slot is missing only under an ablation that keeps several types in one slot.
        boolean whole = slot >= 0 && slots.slot(slot).size() == 1;
        addDot(whole ? slots.slot(slot).dot(0) : null);
        if (whole) {
            expressed.set(slot);
        }
    }

    /** Returns the event of each register and attachment that is shown; null if it does not express its slot. */
    @Nullable
    Dot[] dots() {
        return Arrays.copyOf(dots, size);
    }

    /** Returns the slots that the value does not express. */
    Slots rest() {
        Slots rest = new Slots();
        for (int i = 0; i < slots.size(); i++) {
            if (!expressed.get(i)) {
                rest.appendTrusted(slots.key(i), slots.slot(i));
            }
        }
        return rest;
    }
}
