package io.ibid.core.store.record;

import io.ibid.core.query.data.MisfitListener;
import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.Misfit;
import io.ibid.core.query.schema.ShapeFilter;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.query.schema.ShapePattern;
import io.ibid.core.value.Path;
import io.ibid.core.value.Tag;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A document as it is seen under a schema, or by a statement that declares lists or types of values. Only the fields
 * that are read are tested, and those that match their {@link ShapePattern} are read in place. Immutable.
 */
final class ShapedRow extends DocumentRow {
    private final Typing typing;
    private final ShapePattern pattern;

    /** The values that are later than the declared variants; null if each field has one variant. */
    private final @Nullable Map<Path, Misfit> laterValues;

    /** Whether the whole value is known to match. A race tests it twice, which is harmless. */
    private boolean hasMatched;

    ShapedRow(Record record, Typing typing, ShapePattern pattern) {
        this(record, typing, pattern, RecordFlags.has(record.flags(), RecordFlags.HIDDEN) ? new TreeMap<>() : null);
    }

    private ShapedRow(Record record, Typing typing, ShapePattern pattern, @Nullable Map<Path, Misfit> laterValues) {
        super(record, laterValues == null ? record.view() : VariantChoice.apply(record, typing, laterValues::put));
        this.laterValues = laterValues;
        this.typing = typing;
        this.pattern = pattern;
    }

    @Override
    public Value removedEdits() {
        return RemovedEdits.of(record, typing);
    }

    @Override
    public Value field(Path path) {
        return field(path, MisfitListener.NONE);
    }

    @Override
    public Value field(Path path, MisfitListener listener) {
        reportLaterValues(path, listener);
        return record.guarded(() -> read(path, listener));
    }

    private void reportLaterValues(Path read, MisfitListener listener) {
        if (laterValues != null) {
            laterValues.forEach((path, misfit) -> {
                if (path.overlaps(read)) {
                    listener.hidden(this, misfit);
                }
            });
        }
    }

    /** Descends through the maps that cannot be MISSING as a whole, and decodes the value below them. */
    private Value read(Path path, MisfitListener listener) {
        View at = view;
        ShapePattern parent = pattern;
        for (int depth = 1; ; depth++) {
            ShapePattern field = parent.child(path.key(depth - 1));
            at = at.field(path.key(depth - 1));
            if (at == null || (field == null && !parent.matchesUnnamed(at))) {
                return Value.MISSING;
            }
            if (field != null
                    && depth < path.depth()
                    && at.tag() == Tag.MAP
                    && field.shape().kind() == ShapeKind.MAP
                    && !field.hasRequirements()) {
                parent = field;
            } else if (field == null || field.matches(at)) {
                return depth == path.depth() ? at.toValue() : view.valueAt(path);
            } else {
                String name = String.join(".", path.keys().subList(0, depth));
                return Navigation.follow(reader(listener).field(name, at, field.shape()), path, depth);
            }
        }
    }

    private ShapeReader reader(MisfitListener listener) {
        return new ShapeReader(new ShapeFilter(misfit -> listener.hidden(this, misfit)), typing.strict());
    }

    @Override
    public int compare(Path path, Value value) {
        return compare(path, value, MisfitListener.NONE);
    }

    @Override
    public int compare(Path path, Value value, MisfitListener listener) {
        reportLaterValues(path, listener);
        ShapePattern field = path.depth() == 1 ? pattern.named(path.key(0)) : null;
        return record.guarded(() -> {
            View at = field == null ? null : view.field(path.key(0));
            return field != null && at != null && at.isOfKind(value) && field.matches(at)
                    ? at.compare(value)
                    : Comparison.order(read(path, listener), value);
        });
    }

    @Override
    public Value.Struct document() {
        return filters()
                ? record.guarded(() -> reader(MisfitListener.NONE)
                        .fields(view, pattern.shape())
                        .with(ID, id()))
                : super.document();
    }

    @Override
    public void reportMisfits(MisfitListener listener) {
        reportLaterValues(Path.ROOT, listener);
        if (filters()) {
            record.guarded(() -> {
                for (int i = 0; i < view.size(); i++) {
                    ShapePattern field = pattern.named(view.name(i));
                    if (field != null && !field.matches(view.child(i))) {
                        reader(listener).field(field.name(), view.child(i), field.shape());
                    }
                }
                return this;
            });
        }
    }

    @Override
    public @Nullable Misfit violation(Predicate<String> fields) {
        List<ShapePattern> required = pattern.required();
        for (int i = 0; i < required.size(); i++) {
            ShapePattern field = required.get(i);
            Misfit misfit = isStoredAsDeclared(field) || !fields.test(field.name()) ? null : violation(field);
            if (misfit != null) {
                return misfit;
            }
        }
        FieldShape id = pattern.id();
        Misfit misfit = id == null ? null : ShapeFilter.violation(ID, id, id());
        return misfit != null && fields.test(ID) ? misfit : null;
    }

    private boolean isStoredAsDeclared(ShapePattern field) {
        return record.guarded(() -> {
            View at = view.field(field.name());
            return at != null && (field.shape().kind() == ShapeKind.LIST ? at.tag() == Tag.MAP : field.matches(at));
        });
    }

    private @Nullable Misfit violation(ShapePattern field) {
        List<Misfit> found = new ArrayList<>();
        Value seen = field(Path.of(field.name()), (row, misfit) -> found.add(misfit));
        return seen instanceof Value.Missing && !found.isEmpty()
                ? found.getLast()
                : ShapeFilter.violation(field.name(), field.shape(), seen);
    }

    @Override
    public boolean isStoredLike(Row other) {
        return (other instanceof ShapedRow that
                        && typing.equals(that.typing)
                        && view.hasSameBytes(that.view)
                        && id().equals(that.id()))
                || super.isStoredLike(other);
    }

    @Override
    boolean filters() {
        if (hasMatched || record.guarded(() -> pattern.matches(view))) {
            hasMatched = true;
            return false;
        }
        return true;
    }

    @Override
    boolean isShown(Path path, View variant) {
        return !filters() || !(field(path) instanceof Value.Missing);
    }
}
