package io.ibid.transfer;

import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.transfer.Declarations.Declaration;
import io.ibid.transfer.Declarations.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Translates a collection's definition into the declarations that {@code --declare} would otherwise have to repeat. */
final class SchemaDeclarations {
    private SchemaDeclarations() {}

    /** Returns the explicit declarations, and the definition's for each top-level field that none of them concerns. */
    static List<Declaration> complete(List<Declaration> explicit, FieldShape definition) {
        List<Declaration> all = new ArrayList<>(explicit);
        definition.fields().forEach((name, field) -> {
            if (!name.equals(FieldShape.ID)
                    && explicit.stream()
                            .noneMatch(each -> each.path().getFirst().matches(name))) {
                add(all, List.of(new Step(name, false)), field);
            }
        });
        return all;
    }

    private static void add(List<Declaration> all, List<Step> path, FieldShape field) {
        FieldShape element = field.element();
        switch (field.kind()) {
            case COUNTER, PN_COUNTER, REGISTER, OBJECT, LIST -> {
                boolean isList = field.kind() == ShapeKind.LIST;
                all.add(new Declaration(path, field.kind().storedAs(), isList));
                if (isList && element != null) {
                    add(all, Declarations.elementsOf(path), element);
                }
            }
            case MAP -> {
                field.fields().forEach((name, child) -> add(all, extended(path, new Step(name, false)), child));
                if (element != null) {
                    add(all, extended(path, new Step("*", true)), element);
                }
            }
            default -> {} // an import infers these types from the values
        }
    }

    private static List<Step> extended(List<Step> path, Step step) {
        return Stream.concat(path.stream(), Stream.of(step)).toList();
    }
}
