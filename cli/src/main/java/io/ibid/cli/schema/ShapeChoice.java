package io.ibid.cli.schema;

import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.FieldType;
import io.ibid.transfer.message.Count;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Chooses the narrowest definitions that hide none of the surveyed values. Only a field whose values merge in
 * different ways has no such definition. Used once.
 */
final class ShapeChoice {
    private final SurveyBudget budget;
    private final boolean marksRequired;
    private final int depthMax;
    private final List<String> remarks = new ArrayList<>();

    /**
     * @param marksRequired whether a field that is never absent is REQUIRED. Within an id it always is
     * @param depthMax the depth below which contents stay untyped
     */
    ShapeChoice(SurveyBudget budget, boolean marksRequired, int depthMax) {
        this.budget = budget;
        this.marksRequired = marksRequired;
        this.depthMax = depthMax;
    }

    FieldShape document(ContentSurvey documents) {
        if (!documents.isComplete()) {
            remarks.add("Some fields are left out: there are too many, or a name is empty, too long or not printable.");
        }
        return FieldShape.withFields(ShapeKind.MAP, fields(documents, List.of()));
    }

    /** Returns a sentence about each choice that a person should review. */
    List<String> remarks() {
        return remarks;
    }

    private Map<String, FieldShape> fields(ContentSurvey objects, List<String> parent) {
        Map<String, FieldShape> fields = new LinkedHashMap<>();
        objects.named().forEach((name, survey) -> {
            List<String> path = child(parent, name);
            boolean isRequired = (marksRequired || path.contains(FieldShape.ID))
                    && survey.count() == objects.objects()
                    && !hidesValues(survey);
            fields.put(name, field(survey, path).constrained(isRequired, null));
        });
        return fields;
    }

    private FieldShape field(FieldSurvey survey, List<String> path) {
        ShapeKind kind = kind(survey);
        if (survey.kinds().size() > 1) {
            remark(path, survey, hidesValues(survey) && !isCount(survey) ? " No type shows all of them." : "");
        }
        ContentSurvey contents = survey.contents(kind);
        if (!contents.isComplete() || path.size() >= depthMax) {
            return FieldShape.of(kind);
        }
        contents.poolIfKeysAreData(budget);
        FieldSurvey pool = contents.pool();
        if (pool != null) {
            return container(kind, pool, child(path, "*"));
        }
        return contents.isEmpty() ? FieldShape.of(kind) : FieldShape.withFields(kind, fields(contents, path));
    }

    private FieldShape container(ShapeKind kind, FieldSurvey elements, List<String> path) {
        FieldShape untyped = FieldShape.of(kind);
        if (elements.kinds().size() > 1) {
            remark(path, elements, "");
        }
        if (elements.kinds().size() != 1 || (elements.hasNull() && !untyped.isObject())) {
            return untyped;
        }
        FieldShape element = field(elements, path);
        FieldShape id = element.fields().get(FieldShape.ID);
        boolean hasInvalidId = kind == ShapeKind.LIST && id != null && id.kind() != ShapeKind.STRING;
        return hasInvalidId ? untyped : FieldShape.withElements(kind, element);
    }

    /** A counter wins over more frequent numbers, which an INSERT without a declaration has left in its place. */
    private static ShapeKind kind(FieldSurvey survey) {
        if (survey.kinds().size() > 1 && !hidesValues(survey)) {
            return ShapeKind.REGISTER;
        }
        Map<FieldType, Long> types = crdtTypes(survey);
        if (types.containsKey(FieldType.COUNTER) || types.containsKey(FieldType.PN_COUNTER)) {
            types.remove(FieldType.REGISTER);
        }
        FieldType type = types.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(FieldType.REGISTER);
        List<ShapeKind> kinds = survey.kinds().keySet().stream()
                .filter(kind -> kind.storedAs() == type)
                .toList();
        if (kinds.size() == 1) {
            return kinds.getFirst();
        }
        return type == FieldType.MAP ? ShapeKind.LIST : ShapeKind.REGISTER;
    }

    /** A counter also shows the plain numbers from which it can start. */
    private static boolean isCount(FieldSurvey survey) {
        Set<ShapeKind> kinds = survey.kinds().keySet();
        return EnumSet.of(ShapeKind.INTEGER, ShapeKind.COUNTER).containsAll(kinds)
                || EnumSet.of(ShapeKind.INTEGER, ShapeKind.NUMBER, ShapeKind.PN_COUNTER)
                        .containsAll(kinds);
    }

    /** A bare REGISTER shows all registers and maps, but it would show a list as its stored map. */
    private static boolean hidesValues(FieldSurvey survey) {
        return survey.kinds().size() > 1
                && survey.kinds().keySet().stream()
                        .anyMatch(kind -> kind == ShapeKind.LIST || !FieldShape.ANY_VALUE.reads(kind.storedAs()));
    }

    private static Map<FieldType, Long> crdtTypes(FieldSurvey survey) {
        Map<FieldType, Long> types = new EnumMap<>(FieldType.class);
        survey.kinds().forEach((kind, count) -> types.merge(kind.storedAs(), count, Long::sum));
        return types;
    }

    private void remark(List<String> path, FieldSurvey survey, String consequence) {
        StringJoiner counts = new StringJoiner(", ");
        survey.kinds()
                .forEach((kind, count) -> counts.add(
                        Count.number(count) + " " + (kind == ShapeKind.OBJECT ? "object in a REGISTER" : kind.name())));
        remarks.add(String.join(".", path) + " has mixed types: " + counts + "." + consequence);
    }

    private static List<String> child(List<String> path, String name) {
        return Stream.concat(path.stream(), Stream.of(name)).toList();
    }
}
