package io.ibid.core.store.record;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.DocumentBounds;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.BinaryWriter;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The fast path for the most common UPDATE, which sets top-level registers of a plain document to scalars. The
 * document's shape stays, so all other fields are copied as bytes and never become cells. The record is the same, byte
 * for byte, as if the CRDT had made it. Used once.
 */
public final class Overwrite {
    private final Record record;
    private final View fields;
    /** The new values by field number; null for an unchanged field. */
    private final @Nullable Value[] values;

    private final TailReader tail;
    private final Arrivals arrivals;
    /** The event of EXIST, and then of each leaf; null where it is overwritten. */
    private final List<@Nullable Dot> dots;

    private boolean hasTokens;

    private Overwrite(Record record, @Nullable Value[] values, TailReader tail) {
        this.record = record;
        this.fields = record.view();
        this.values = values;
        this.tail = tail;
        this.arrivals = tail.events();
        this.dots = new ArrayList<>(2 * values.length);
        dots.add(tail.nextEvent());
        for (int i = 0; i < values.length; i++) {
            readEvents(fields.child(i), values[i] != null);
        }
        tail.expectEnd();
    }

    /** Returns null if the fast path does not apply to these modifications or this document. */
    public static @Nullable Overwrite of(Record record, List<Modification> modifications, Typing typing) {
        if (modifications.isEmpty()) {
            return null;
        }
        return record.guarded(() -> Optional.ofNullable(read(record, modifications, typing)))
                .orElse(null);
    }

    private static @Nullable Overwrite read(Record record, List<Modification> modifications, Typing typing) {
        View fields = record.view();
        @Nullable Value[] values = new Value[fields.size()];
        for (Modification modification : modifications) {
            if (!(modification instanceof Modification.Set set) || set.path().depth() != 1 || !isScalar(set.value())) {
                return null;
            }
            if (set.unread().shown().contains(set.path())) {
                return null;
            }
            FieldType declared = typing.typeAt(set.path());
            if (declared != null && declared != FieldType.REGISTER) {
                return null;
            }
            int field = fields.indexOf(set.path().key(0));
            if (field < 0 || fields.child(field).fieldType() != FieldType.REGISTER) {
                return null;
            }
            values[field] = set.value();
        }
        TailReader tail = record.tail();
        if (!tail.isPlain()) {
            return null;
        }
        // Near a bound, the CRDT must decide whether this write still fits.
        Overwrite overwrite = new Overwrite(record, values, tail);
        return DocumentBounds.hasCapacity(tail.vv().size(), overwrite.arrivals.size()) ? overwrite : null;
    }

    private static boolean isScalar(Value value) {
        return value instanceof Value.Float(double number)
                ? Double.isFinite(number)
                : !(value instanceof Value.Struct || value instanceof Value.Array || value instanceof Value.Missing);
    }

    private void readEvents(View field, boolean isOverwritten) {
        FieldType type = field.fieldType();
        if (type == FieldType.MAP) {
            for (int i = 0; i < field.size(); i++) {
                readEvents(field.child(i), false);
            }
        } else {
            Dot dot = tail.nextEvent();
            dots.add(isOverwritten ? null : dot);
            hasTokens |= type == FieldType.ATTACHMENT;
        }
    }

    /** Returns the document's version vector before the write. */
    public VersionVector vv() {
        return tail.vv();
    }

    int flags() {
        return record.flags();
    }

    boolean hasTokens() {
        return hasTokens;
    }

    void writeValue(BinaryWriter out) {
        out.beginMap(values.length);
        for (int i = 0; i < values.length; i++) {
            Value value = values[i];
            if (value == null) {
                out.field(fields, i);
            } else {
                out.key(fields.name(i)).opaque(value);
            }
        }
        out.endMap();
    }

    void writeTail(TailWriter out, Dot event) {
        Dot[] now = new Dot[dots.size()];
        for (int i = 0; i < now.length; i++) {
            Dot kept = dots.get(i);
            now[i] = kept == null ? event : kept;
        }
        out.plain(vv().with(event), arrivals.of(now), now);
    }
}
