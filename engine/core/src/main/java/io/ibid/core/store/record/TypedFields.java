package io.ibid.core.store.record;

import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.Field;
import io.ibid.core.crdt.FieldWriter;
import io.ibid.core.crdt.Node;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.list.ListIntent;
import io.ibid.core.list.StoredList;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.UnreadValues;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which CRDT type each value of a statement is written as. A declared field gets its declared type, and the
 * mode decides for the others. Rejects values that do not fit their type. Immutable.
 *
 * @param stored the visible document before the statement, against whose lists an array is compared; null for none
 * @param closed the entries of a list that the edited document lacks, if any
 * @param discards receives a phrase for each write that removes elements of a list, or restarts a counter that the statement does not name
 */
public record TypedFields(
        Typing typing, @Nullable Record stored, @Nullable ClosedEntries closed, Consumer<String> discards) {
    static final String REMOVED_ELEMENTS = "removed elements of the LIST ";
    private static final String RESTARTED_COUNTER = "restarted the COUNTER ";

    public TypedFields(Typing typing, @Nullable Record stored, @Nullable ClosedEntries closed) {
        this(typing, stored, closed, phrase -> {});
    }

    public TypedFields(Typing typing) {
        this(typing, null, null);
    }

    /** Writes all fields of a document but its id. */
    public void insert(FieldWriter out, Value.Struct document) {
        for (int i = 0; i < document.size(); i++) {
            if (!document.name(i).equals(DocumentRow.ID)) {
                assign(out, Path.of(document.name(i)), document.value(i));
            }
        }
    }

    /** Writes an upsert over the stored document. It leaves an undeclared counter alone if it has the number shown. */
    public void upsert(Edit out, Value.Struct document) {
        insert(out, stored == null ? document : withoutShownCounts(document, stored.view(), Path.ROOT));
    }

    private Value.Struct withoutShownCounts(Value.Struct fields, View map, Path parent) {
        Value.Struct changed = fields;
        for (int i = 0; i < fields.size(); i++) {
            String name = fields.name(i);
            View shown = fields.value(i) instanceof Value.Text ? null : map.field(name);
            FieldType type = shown == null ? FieldType.REGISTER : shown.fieldType();
            if (shown == null || type == FieldType.REGISTER) {
                continue;
            }
            Path path = parent.child(name);
            if (type.isCounter()
                    && typing.followsStoredType(path)
                    && ValueOrder.compare(shown.toValue(), fields.value(i)) == 0) {
                changed = changed.with(name, Value.MISSING);
            } else if (type == FieldType.MAP
                    && fields.value(i) instanceof Value.Struct inner
                    && !inner.isEmpty()
                    && type(path, inner) == FieldType.MAP) {
                Value.Struct rest = withoutShownCounts(inner, shown, path);
                changed = changed.with(name, rest.isEmpty() ? Value.MISSING : rest); // {} would write a marker
            }
        }
        return changed;
    }

    /** Writes those fields of a document, and of its maps, that the stored one lacks. */
    public void insertAbsent(FieldWriter out, Value.Struct document) {
        assignAbsent(out, Path.ROOT, document.with(DocumentRow.ID, Value.MISSING));
    }

    private void assignAbsent(FieldWriter out, Path map, Value.Struct fields) {
        for (int i = 0; i < fields.size(); i++) {
            Path path = map.child(fields.name(i));
            if (stored == null || stored.view().at(path) == null) {
                assign(out, path, fields.value(i));
            } else if (fields.value(i) instanceof Value.Struct inner
                    && showsMap(path)
                    && !typing.isList(path)
                    && type(path, inner) == FieldType.MAP) {
                assignAbsent(out, path, inner);
            }
        }
    }

    /**
     * Whether all fields of a document but its id become registers unchanged, or maps of such registers. That is nearly
     * always so, and {@link RecordWriter#inserted} then needs no cells.
     */
    public boolean arePlain(Value.Struct document) {
        return (typing.shape() != null || typing.declared().isEmpty()) && isPlainMap(document, typing.shape(), 1);
    }

    private boolean isPlainMap(Value.Struct fields, @Nullable FieldShape shape, int depth) {
        if (StoreThreshold.FIELD_PATH_KEYS.isExceededBy(depth)) {
            return false;
        }
        for (int i = 0; i < fields.size(); i++) {
            if (!isPlain(fields.value(i), shape == null ? null : shape.child(fields.name(i)), depth)) {
                return false;
            }
        }
        return true;
    }

    private boolean isPlain(Value value, @Nullable FieldShape shape, int depth) {
        if (shape == null) {
            return value instanceof Value.Struct object ? isPlainObject(object, depth) : !holdsUnstorable(value);
        }
        return shape.kind() == ShapeKind.MAP
                ? value instanceof Value.Struct map && !map.isEmpty() && isPlainMap(map, shape, depth + 1)
                : shape.kind().storedAs() == FieldType.REGISTER && !holdsUnstorable(value);
    }

    private boolean isPlainObject(Value.Struct object, int depth) {
        if (object.isEmpty() || (!typing.strict() && AttachmentToken.is(object))) {
            return false;
        }
        return typing.objects() == FieldType.MAP ? isPlainMap(object, null, depth + 1) : !holdsUnstorable(object);
    }

    /**
     * Writes the fields of a document that differ from the visible values.
     *
     * @param out null only compares
     * @return whether any field differs
     */
    public boolean insertDifferences(@Nullable FieldWriter out, Value.Struct document, Node.Branch seen) {
        boolean differs = false;
        for (int i = 0; i < document.size(); i++) {
            if (!document.name(i).equals(DocumentRow.ID)) {
                differs |= difference(out, Path.of(document.name(i)), document.value(i), seen);
            }
        }
        return differs;
    }

    private boolean difference(@Nullable FieldWriter out, Path path, Value value, Node.@Nullable Branch around) {
        Field field = around == null ? null : around.field(path.key(path.depth() - 1));
        Node seen = field == null ? null : VariantChoice.variant(field, path, typing);
        if (isNullForOtherType(path, value)) {
            Node register = field == null ? null : field.variant(FieldType.REGISTER);
            boolean differs = register == null
                    || !register.value().equals(value)
                    || (seen != null && !seen.value().equals(value));
            if (differs && out != null) {
                assign(out, path, value);
            }
            return differs;
        }
        if (typing.isList(path) || isUndeclaredList(path, value, ListIntent.NONE)) {
            return listWriter(out, path, ListIntent.NONE).assign(path, value, stored);
        }
        FieldType type = type(path, value);
        if (type == FieldType.MAP && value instanceof Value.Struct fields && !fields.isEmpty()) {
            boolean differs = false;
            for (int i = 0; i < fields.size(); i++) {
                Node.Branch map = seen instanceof Node.Branch branch ? branch : null;
                differs |= difference(out, path.child(fields.name(i)), fields.value(i), map);
            }
            return differs;
        }
        if (seen != null
                && (seen.type() == type || seen.type().isCounter() || type.isCounter() || readsMaps(path))
                && (type == FieldType.MAP || ValueOrder.canonicallyEqual(seen.value(), storable(value)))) {
            return false;
        }
        if (out != null) {
            assign(out, path, value);
        }
        return true;
    }

    /** Writes one field; an object that becomes a MAP is merged into the existing map. */
    void assign(FieldWriter out, Path path, Value value) {
        if (isNullForOtherType(path, value)) {
            if (out instanceof Edit edit) {
                edit.unset(path, declared(path));
            }
            if (typing.isList(path)
                    && stored != null
                    && stored.row(typing).field(path) instanceof Value.Array list
                    && !list.elements().isEmpty()) {
                discards.accept(REMOVED_ELEMENTS + path);
            }
            out.set(path, value);
            return;
        }
        if (out instanceof Edit edit && assignUndeclaredCounter(edit, path, value)) {
            return;
        }
        FieldType type = type(path, value);
        Value count = type == FieldType.PN_COUNTER && mayMeetOtherAssignments() ? type.asCount(value) : null;
        if (count != null && out instanceof Edit edit) {
            new CounterWriter(edit, typing).assignPn(path, count);
            return;
        }
        if (type == FieldType.COUNTER && typing.hasSchema()) {
            discards.accept(RESTARTED_COUNTER + path);
        }
        if (out instanceof Edit edit && readsMaps(path) && showsMap(path)) {
            edit.unset(path, FieldType.MAP);
        }
        if (typing.isList(path) || isUndeclaredList(path, value, ListIntent.NONE)) {
            listWriter(out, path, ListIntent.NONE).assign(path, value, stored);
            return;
        }
        assign(out, path, type, value);
        if (type == FieldType.REGISTER && stored != null && out instanceof Edit edit) {
            new CounterWriter(edit, typing).follow(path, value);
        }
    }

    /** Whether the statement changes an existing document. An import and the legacy HTTP API write totals, and are exempt. */
    private boolean mayMeetOtherAssignments() {
        return stored != null && stored.isVisible(/* hideHusks= */ true) && !typing.restartsCounters();
    }

    /** Gives a number to the stored counter of an undeclared field. Returns false if the value is not for a counter. */
    private boolean assignUndeclaredCounter(Edit out, Path path, Value value) {
        if (!typing.followsStoredType(path)) {
            return false;
        }
        // Even a new document may have a counter, from the copy that its eviction has kept.
        CounterWriter counters = new CounterWriter(out, typing);
        Node counter = counters.storedAt(path);
        if (counter == null) {
            return false;
        }
        View shown = stored == null ? null : stored.view().at(path);
        if (typing.mayRead() && shown != null && shown.fieldType() == counter.type()) {
            CounterWriter.requireFitting(path, counter.type(), value);
        }
        if (counter.type().asCount(value) == null) {
            return false;
        }
        if (counter.type() == FieldType.COUNTER) {
            discards.accept(RESTARTED_COUNTER + path);
        } else if (mayMeetOtherAssignments() && !CounterWriter.hasCount(counter, value)) {
            return false; // a register replaces the PN counter
        }
        counters.set(path, counter.type(), value);
        return true;
    }

    /**
     * Whether an array is assigned to a stored list that the statement does not declare. In strict mode that fails, because
     * the statement cannot see the list.
     */
    private boolean isUndeclaredList(Path path, Value value, ListIntent intent) {
        if (!(value instanceof Value.Array) || stored == null || typing.typeAt(path) != null || !typing.mayRead()) {
            return false;
        }
        View shown = stored.view().at(path);
        // An empty list looks like an empty map, so only a statement that has read it as a list can tell.
        boolean isList = shown != null
                && shown.fieldType() == FieldType.MAP
                && (intent.hasReadList() || !StoredList.of(shown).elements().isEmpty());
        if (isList && typing.strict()) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    path + " holds a list, which an array would hide in strict mode. Declare the field as LIST");
        }
        return isList;
    }

    private ListWriter listWriter(@Nullable FieldWriter out, Path path, ListIntent intent) {
        Typing declaring = typing.isList(path) ? typing : typing.declaringList(path);
        return new ListWriter(new TypedFields(declaring, stored, closed, discards), intent, out);
    }

    void assign(FieldWriter out, Path path, FieldType type, Value value) {
        switch (type) {
            case REGISTER -> out.set(path, storable(value));
            case ATTACHMENT -> {
                if (!(value instanceof Value.Struct token) || !AttachmentToken.is(value)) {
                    throw expected(value, "an attachment token");
                }
                out.attachment(path, token);
            }
            case COUNTER, PN_COUNTER -> {
                Value count = type.asCount(value);
                if (count == null) {
                    throw expected(value, type == FieldType.COUNTER ? "an integer value" : "a number value");
                }
                if (out instanceof Edit edit) {
                    new CounterWriter(edit, typing).set(path, type, count);
                } else if (type == FieldType.COUNTER) {
                    out.counter(path, integer(count));
                } else {
                    out.pnSet(path, count);
                }
            }
            case MAP -> map(out, path, value);
        }
    }

    /** A schema allows NULL in every optional field, but only a register can store it. That register replaces the other type. */
    private boolean isNullForOtherType(Path path, Value value) {
        return value instanceof Value.Null && typing.hasSchema() && type(path, value) != FieldType.REGISTER;
    }

    private boolean readsMaps(Path path) {
        FieldShape shape = typing.shapeAt(path);
        return shape != null && shape.readsMaps();
    }

    private boolean showsMap(Path path) {
        View shown = stored == null ? null : stored.view().at(path);
        return shown != null && shown.fieldType() == FieldType.MAP;
    }

    private void map(FieldWriter out, Path path, Value value) {
        if (!(value instanceof Value.Struct fields)) {
            throw expected(value, "an object value");
        }
        if (fields.isEmpty()) {
            out.map(path);
        }
        for (int i = 0; i < fields.size(); i++) {
            assign(out, path.child(fields.name(i)), fields.value(i));
        }
    }

    private FieldType type(Path path, Value value) {
        FieldType declared = declared(path);
        return declared != null ? declared : inferredType(value, typing);
    }

    /** Returns the type of an undeclared field. */
    static FieldType inferredType(Value value, Typing typing) {
        if (!(value instanceof Value.Struct)) {
            return FieldType.REGISTER;
        }
        return !typing.strict() && AttachmentToken.is(value) ? FieldType.ATTACHMENT : typing.objects();
    }

    private @Nullable FieldType declared(Path path) {
        return typing.typeAt(path);
    }

    static long integer(Value value) {
        if (FieldType.COUNTER.asCount(value) instanceof Value.Int(long number)) {
            return number;
        }
        throw expected(value, "an integer value");
    }

    /** Returns a value in its stored form, in which NaN and the infinities become null. */
    private static Value storable(Value value) {
        return switch (value) {
            case Value.Float number when !Double.isFinite(number.value()) -> Value.NULL;
            case Value.Array array
            when holdsUnstorable(array) -> {
                List<Value> elements = new ArrayList<>();
                array.elements().forEach(element -> elements.add(storable(element)));
                yield new Value.Array(elements);
            }
            case Value.Struct struct
            when holdsUnstorable(struct) -> {
                Value.Struct.Builder fields = Value.Struct.builder(struct.size());
                for (int i = 0; i < struct.size(); i++) {
                    fields.put(struct.name(i), storable(struct.value(i)));
                }
                yield fields.build();
            }
            default -> value;
        };
    }

    private static boolean holdsUnstorable(Value value) {
        switch (value) {
            case Value.Float number -> {
                return !Double.isFinite(number.value());
            }
            case Value.Array array -> {
                for (int i = 0; i < array.elements().size(); i++) {
                    if (holdsUnstorable(array.elements().get(i))) {
                        return true;
                    }
                }
                return false;
            }
            case Value.Struct struct -> {
                for (int i = 0; i < struct.size(); i++) {
                    if (holdsUnstorable(struct.value(i))) {
                        return true;
                    }
                }
                return false;
            }
            default -> {
                return false;
            }
        }
    }

    // ---- UPDATE

    /**
     * Writes one modification.
     *
     * @param seen the document as it was before the statement
     */
    public void modify(Edit out, Modification modification, Record seen) {
        Path path = modification.path();
        for (int depth = 1; depth < path.depth(); depth++) {
            Path parent = new Path(path.keys().subList(0, depth));
            FieldType declared = declared(parent);
            require(FieldType.MAP, declared == null ? typing.objects() : declared, parent);
            if (typing.isList(parent)) {
                throw new IbidException(
                        ErrorCode.QUERY_EVALUATION,
                        "Unsupported DML operation on LIST field \"" + parent
                                + "\": change an element with array_update or array_delete");
            }
        }
        UnreadValues unread = modification.unread();
        out.keep(unread.shown(), unread.siblings());
        FieldType declared = declared(path);
        CounterWriter counters = new CounterWriter(out, typing);
        switch (modification) {
            case Modification.Set set
            when (set.value() instanceof Value.Array && typing.isList(path))
                    || isUndeclaredList(path, set.value(), set.intent()) ->
                listWriter(out, path, set.intent()).assign(path, set.value(), seen);
            case Modification.Set set -> assign(out, path, set.value());
            case Modification.Unset unset -> unset(out, path, declared);
            case Modification.Increment increment -> {
                require(FieldType.COUNTER, applied(declared, FieldType.COUNTER), path);
                counters.increment(path, FieldType.COUNTER, Value.of(increment.amount()), declared != null);
            }
            case Modification.Restart restart -> {
                require(FieldType.COUNTER, applied(declared, FieldType.COUNTER), path);
                counters.set(path, FieldType.COUNTER, Value.of(restart.value()));
            }
            case Modification.PnIncrement increment -> {
                require(FieldType.PN_COUNTER, applied(declared, FieldType.PN_COUNTER), path);
                counters.increment(path, FieldType.PN_COUNTER, increment.amount(), declared != null);
            }
            case Modification.Default standard -> standard(out, path, declared, seen);
        }
    }

    private void unset(Edit out, Path path, @Nullable FieldType declared) {
        boolean isRemoved = out.unset(path, declared != null ? declared : typing.strict() ? FieldType.REGISTER : null);
        if (isNullForOtherType(path, Value.NULL)) {
            isRemoved |= out.unset(path, FieldType.REGISTER);
        }
        isRemoved |= new CounterWriter(out, typing).unsetStandIn(path);
        if (readsMaps(path)) {
            isRemoved |= out.unset(path, FieldType.MAP);
        }
        if (isRemoved && typing.hasSchema()) {
            keepRequiredParent(out, path);
        }
    }

    /** Without a marker, a REQUIRED map would vanish with its last field, which another peer may be removing too. */
    private void keepRequiredParent(Edit out, Path path) {
        for (int depth = path.depth() - 1; depth > 0; depth--) {
            Path parent = new Path(path.keys().subList(0, depth));
            FieldShape shape = typing.shapeAt(parent);
            if (shape != null && shape.required()) {
                out.keepMap(parent);
                return;
            }
        }
    }

    private FieldType applied(@Nullable FieldType declared, FieldType inferred) {
        return declared != null ? declared : typing.strict() ? FieldType.REGISTER : inferred;
    }

    private void standard(Edit out, Path path, @Nullable FieldType declared, Record seen) {
        FieldType type = declared;
        if (type == null) {
            View shown = seen.view().at(path);
            boolean isMap = !typing.strict() && shown != null && shown.fieldType() == FieldType.MAP;
            type = isMap ? FieldType.MAP : FieldType.REGISTER;
        }
        switch (type) {
            case REGISTER -> assign(out, path, Value.NULL);
            case MAP -> {
                out.unset(path, FieldType.MAP);
                out.map(path);
            }
            case ATTACHMENT, COUNTER, PN_COUNTER -> throw unsupported(type, path);
        }
    }

    private static void require(FieldType wanted, FieldType type, Path path) {
        if (type != wanted) {
            throw unsupported(type, path);
        }
    }

    private static IbidException unsupported(FieldType type, Path path) {
        return new IbidException(
                ErrorCode.QUERY_EVALUATION, "Unsupported DML operation on " + type + " field \"" + path + "\"");
    }

    static IbidException expected(Value value, String what) {
        return new IbidException(ErrorCode.QUERY_EVALUATION, "Expected " + Json.write(value) + " to be " + what);
    }
}
