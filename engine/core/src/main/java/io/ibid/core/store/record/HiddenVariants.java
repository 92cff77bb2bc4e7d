package io.ibid.core.store.record;

import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Field;
import io.ibid.core.crdt.Node;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.Misfit;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import io.ibid.core.value.View;
import java.util.List;
import java.util.function.Consumer;

/**
 * Warns of the values of other CRDT types that a write hides. A statement that names its type warns only of the value
 * that was the latest. Any other warns each time, because readers with a declaration miss each of its writes.
 *
 * @param before the document before the statement
 * @param event the dot of the write, which earlier statements of the transaction share
 * @param written the paths that the statement has written
 */
public record HiddenVariants(Record before, Typing typing, Dot event, List<Path> written, Consumer<Warning> warnings) {

    /** Examines the document after the statement. */
    public void report(Node.Branch after) {
        visit(after, Path.ROOT, false);
    }

    private void visit(Node.Branch map, Path parent, boolean isInList) {
        for (int i = 0; i < map.size(); i++) {
            Field field = map.field(i);
            if (field.shown().dot().equals(event)) {
                Path path = parent.child(map.name(i));
                if (!field.hidden().isEmpty() && written.stream().anyMatch(path::overlaps)) {
                    reportField(field, path, isInList);
                }
                if (field.shown() instanceof Node.Branch inner) {
                    visit(inner, path, isInList || typing.isList(path));
                }
            }
        }
    }

    private void reportField(Field field, Path path, boolean isInList) {
        FieldShape shape = typing.shapeAt(path);
        ShapeKind used = shape == null ? ShapeKind.of(field.shown().type()) : shape.kind();
        boolean isNamed = isInList || typing.typeAt(path) != null || isCounter(used);
        View latest = before.view().at(path);
        for (Node hidden : field.hidden()) {
            // Within one event the rank of the type decides, so the written value may be the hidden one.
            boolean isNewlyHidden = (latest != null && latest.fieldType() == hidden.type())
                    || hidden.dot().equals(event);
            boolean hasSameCount = field.shown().type().isCounter()
                    && ValueOrder.compare(hidden.value(), field.shown().value()) == 0;
            if ((isNewlyHidden || !isNamed) && !isBlank(hidden.value(), used) && !hasSameCount) {
                Misfit misfit = Misfit.ofCrdtType(path.toString(), hidden.value(), hidden.type(), used);
                warnings.accept(Warning.about(before.row(), misfit.warning()));
            }
        }
    }

    /** Returns whether a value is NULL, or is what the written type starts from anyway. */
    private static boolean isBlank(Value hidden, ShapeKind used) {
        return hidden instanceof Value.Null
                || (isCounter(used) && ValueOrder.compare(hidden, Value.of(0)) == 0)
                || (used == ShapeKind.LIST && hidden.equals(Value.Array.EMPTY));
    }

    private static boolean isCounter(ShapeKind kind) {
        return kind == ShapeKind.COUNTER || kind == ShapeKind.PN_COUNTER;
    }
}
