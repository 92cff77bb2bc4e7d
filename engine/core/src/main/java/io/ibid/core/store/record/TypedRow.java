package io.ibid.core.store.record;

import io.ibid.core.query.data.MisfitListener;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.schema.Misfit;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Tag;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;

/**
 * A document as it is seen by a statement that declares fields or reads in strict mode. A declared field shows only the
 * declared variant, and in strict mode an undeclared field shows only a register. Immutable.
 */
final class TypedRow extends DocumentRow {

    private final Typing typing;

    TypedRow(Record record, View view, Typing typing) {
        super(record, view);
        this.typing = typing;
    }

    @Override
    public Value field(Path path) {
        return record.guarded(() -> {
            View at = view;
            for (int depth = 1; depth <= path.depth(); depth++) {
                boolean typed = at.fieldType() == FieldType.MAP;
                at = at.field(path.key(depth - 1));
                if (at == null || (typed && !isShown(new Path(path.keys().subList(0, depth)), at))) {
                    return Value.MISSING;
                }
            }
            return at.fieldType() == FieldType.MAP ? map(at, path) : at.toValue();
        });
    }

    @Override
    public Value field(Path path, MisfitListener listener) {
        reportOtherTypes(path, listener);
        return field(path);
    }

    @Override
    public int compare(Path path, Value value, MisfitListener listener) {
        reportOtherTypes(path, listener);
        return compare(path, value);
    }

    @Override
    public void reportMisfits(MisfitListener listener) {
        reportOtherTypes(Path.ROOT, listener);
    }

    /** Reports the declared fields on a path or below it whose latest value has another type, and is not NULL. */
    private void reportOtherTypes(Path read, MisfitListener listener) {
        typing.declared().forEach((path, type) -> {
            if (path.overlaps(read)) {
                record.guarded(() -> {
                    View latest = record.view();
                    for (int i = 0; latest != null && i < path.depth(); i++) {
                        latest = latest.tag() == Tag.MAP ? latest.field(path.key(i)) : null;
                    }
                    if (latest != null
                            && latest.fieldType() != type
                            && latest.tag() != Tag.NULL
                            && !startsAbsentCounter(latest, path, type)) {
                        listener.hidden(
                                this,
                                Misfit.ofCrdtType(
                                        path.toString(), latest.toValue(), latest.fieldType(), ShapeKind.of(type)));
                    }
                    return this;
                });
            }
        });
    }

    private boolean startsAbsentCounter(View latest, Path path, FieldType declared) {
        View seen = view.at(path);
        return isStart(latest, declared) && seen != null && seen.fieldType() == FieldType.REGISTER;
    }

    private Value map(View map, Path path) {
        Value.Struct.Builder fields = Value.Struct.builder(map.size());
        for (int i = 0; i < map.size(); i++) {
            Path at = path.child(map.name(i));
            View child = map.child(i);
            if (isShown(at, child)) {
                fields.put(map.name(i), child.fieldType() == FieldType.MAP ? map(child, at) : child.toValue());
            }
        }
        return fields.build();
    }

    @Override
    boolean filters() {
        return true;
    }

    @Override
    boolean isShown(Path path, View variant) {
        FieldType type = variant.fieldType();
        if (typing.declared().isEmpty()) {
            return type == FieldType.REGISTER;
        }
        FieldType declared = typing.declared().get(path);
        return declared == null
                ? !typing.strict() || type == FieldType.REGISTER
                : type == declared || isStart(variant, declared);
    }

    /** Whether a value is a plain number from which the declared counter can start. */
    private static boolean isStart(View value, FieldType declared) {
        return declared.isCounter()
                && value.fieldType() == FieldType.REGISTER
                && declared.asCount(value.toValue()) != null;
    }
}
