package io.ibid.core.store.record;

import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Node;
import io.ibid.core.crdt.Sibling;
import io.ibid.core.list.StoredList;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.schema.ShapePattern;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A document as it is seen by a statement that hides no variants. Fields are read in place from the record's bytes.
 * Immutable, and independent of any snapshot.
 */
public class DocumentRow implements Row {

    public static final String ID = "_id";

    private static final int OVERHEAD_BYTES = 160;

    final Record record;
    final View view;

    DocumentRow(Record record, View view) {
        this.record = record;
        this.view = view;
    }

    /** Returns the row of a record under a statement's typing. */
    static Row of(Record record, Typing typing) {
        ShapePattern pattern = typing.pattern();
        if (pattern != null) {
            return new ShapedRow(record, typing, pattern);
        }
        boolean everything = !typing.strict() && typing.declared().isEmpty();
        int flags = record.flags();
        if (everything
                || (typing.declared().isEmpty()
                        && !RecordFlags.has(flags, RecordFlags.TYPED)
                        && !RecordFlags.has(flags, RecordFlags.HIDDEN))) {
            return new DocumentRow(record, record.view());
        }
        // The requested variant of a field may be hidden behind the one that is stored as its value.
        return new TypedRow(record, VariantChoice.apply(record, typing), typing);
    }

    @Override
    public Value id() {
        return record.idValue();
    }

    @Override
    public DocumentId documentId() {
        return record.id();
    }

    @Override
    public boolean isHusk() {
        return !record.isVisible(/* hideHusks= */ true);
    }

    @Override
    public Value field(Path path) {
        return record.guarded(() -> view.valueAt(path));
    }

    @Override
    public long decodedBytes(Path path, int smallBytes) {
        if (view.sizeBytes() <= smallBytes) {
            return 0;
        }
        return record.guarded(() -> {
            View at = view.at(path);
            return at == null || at.sizeBytes() <= smallBytes ? 0L : at.decodedBytes();
        });
    }

    @Override
    public int compare(Path path, Value value) {
        return filters()
                ? Row.super.compare(path, value)
                : record.guarded(() -> {
                    View at = view.at(path);
                    return at == null
                            ? Comparison.NONE
                            : at.isOfKind(value) ? at.compare(value) : Comparison.order(at.toValue(), value);
                });
    }

    @Override
    public Value.Struct document() {
        return record.guarded(() -> shown(view, Path.ROOT).with(ID, id()));
    }

    @Override
    public boolean isStoredLike(Row other) {
        return other instanceof DocumentRow that
                && !filters()
                && !that.filters()
                && view.hasSameBytes(that.view)
                && id().equals(that.id());
    }

    /** Decodes the fields of a map that the statement sees. */
    private Value.Struct shown(View map, Path path) {
        if (!filters() && map.toValue() instanceof Value.Struct all) {
            return all;
        }
        int size = map.size();
        Value.Struct.Builder fields = Value.Struct.builder(size);
        for (int i = 0; i < size; i++) {
            View child = map.child(i);
            String name = map.name(i);
            Path at = path.child(name);
            if (isShown(at, child)) {
                fields.put(name, child.fieldType() == FieldType.MAP ? shown(child, at) : child.toValue());
            }
        }
        return fields.build();
    }

    @Override
    public void appendJson(StringBuilder out) {
        if (filters()) {
            Json.append(out, document());
            return;
        }
        record.guarded(() -> {
            view.appendJsonWithId(out, id());
            return out;
        });
    }

    @Override
    public void appendCbor(ByteWriter out) {
        if (filters()) {
            Row.super.appendCbor(out);
            return;
        }
        record.guarded(() -> {
            view.appendCborWithId(out, id());
            return out;
        });
    }

    /** Whether {@link #isShown} can return false. */
    boolean filters() {
        return false;
    }

    /** Whether a statement sees the variant at the path. */
    boolean isShown(Path path, View variant) {
        return true;
    }

    @Override
    public @Nullable FieldType typeAt(Path path) {
        return record.guarded(() -> Optional.ofNullable(view.at(path)).map(View::fieldType))
                .orElse(null);
    }

    @Override
    public ToLongFunction<Path> counterBases() {
        return record.document()::counterBase;
    }

    @Override
    public String collection() {
        return record.key().collection();
    }

    @Override
    public Row withTyping(Typing typing) {
        return record.row(typing);
    }

    @Override
    public Value fieldTypes() {
        return record.guarded(() -> FieldTypeList.of(this));
    }

    @Override
    public Value mergeState() {
        return MergeState.of(record);
    }

    @Override
    public Value conflicts() {
        return ConflictList.of(record);
    }

    @Override
    public Value siblings(Path path) {
        Document document = record.document();
        for (int depth = path.depth(); depth > 0; depth--) {
            Path prefix = new Path(path.keys().subList(0, depth));
            List<Sibling> siblings = document.siblings(prefix);
            if (!siblings.isEmpty()) {
                return siblings(siblings, path.keys().subList(depth, path.depth()));
            }
        }
        return Value.MISSING;
    }

    /** Returns the siblings, or their values at a path below them, since a register may hold an object. */
    static Value siblings(List<Sibling> siblings, List<String> below) {
        List<Value> rows = new ArrayList<>();
        for (Sibling sibling : siblings) {
            Value value = sibling.value();
            for (String name : below) {
                value = value instanceof Value.Struct struct ? struct.get(name) : Value.MISSING;
            }
            if (!(value instanceof Value.Missing)) {
                rows.add(Value.Struct.builder()
                        .put(
                                "author",
                                Value.of(Author.prefixOf(sibling.dot().actor()).toString()))
                        .put(
                                "time",
                                Value.of(HybridClock.milliseconds(sibling.dot().hlc())))
                        .put("type", Value.of(sibling.type().name()))
                        .put("value", value)
                        .build());
            }
        }
        return rows.isEmpty() ? Value.MISSING : new Value.Array(rows);
    }

    @Override
    public int memoryBytes() {
        return OVERHEAD_BYTES + (int) Sizes.ofArray(record.sizeBytes());
    }

    /** The result of {@code conflicts(document)}: the fields that have different concurrent values. Used once. */
    private static final class ConflictList {
        private final Document document;
        private final List<Value> entries = new ArrayList<>();

        private ConflictList(Record record) {
            this.document = record.document();
        }

        /** Returns an array of {@code {path, values}}, or MISSING when no field has a conflict. */
        static Value of(Record record) {
            if (record.guarded(() -> record.tail().isPlain())) {
                return Value.MISSING; // every slot has one cell
            }
            ConflictList list = new ConflictList(record);
            list.visit(list.document.reading().root(), Path.ROOT);
            return list.entries.isEmpty() ? Value.MISSING : new Value.Array(list.entries);
        }

        private void visit(Node.Branch map, Path parent) {
            for (int i = 0; i < map.size(); i++) {
                Path path = parent.child(map.name(i));
                List<Sibling> siblings = document.siblings(path, map.field(i));
                if (isConflict(siblings) && !isPosition(map, path)) {
                    entries.add(Value.Struct.builder()
                            .put(
                                    "path",
                                    new Value.Array(path.keys().stream()
                                            .<Value>map(Value::of)
                                            .toList()))
                            .put("values", DocumentRow.siblings(siblings, List.of()))
                            .build());
                }
                if (map.field(i).shown() instanceof Node.Branch inner) {
                    visit(inner, path);
                }
            }
        }

        /** Peers that add or move the same element of a list each write a position, which is no value of the app. */
        private static boolean isPosition(Node.Branch entry, Path field) {
            String name = field.key(field.depth() - 1);
            return field.depth() > 2
                    && (name.equals(StoredList.AT) || name.equals(StoredList.MOVED))
                    && StoredList.isEntry(field.key(field.depth() - 2), entry.value());
        }

        /**
         * An author that changes a field's type leaves a sibling too, but does not conflict with itself. Siblings of
         * one type always conflict, even if one author has written them in two histories, or for two forms.
         */
        private static boolean isConflict(List<Sibling> siblings) {
            Sibling shown = siblings.getFirst();
            return siblings.stream()
                    .anyMatch(other -> (other.type() == shown.type()
                                    || !Author.isSame(
                                            other.dot().actor(), shown.dot().actor()))
                            && !other.value().equals(shown.value()));
        }
    }
}
