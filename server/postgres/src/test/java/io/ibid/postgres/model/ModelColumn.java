package io.ibid.postgres.model;

import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/** A column of {@link ConnectorModelTest}'s tables, which keeps its identity when it is renamed. */
final class ModelColumn {
    private final List<String> names = new ArrayList<>();

    ModelColumn(String name) {
        names.add(name);
    }

    String name() {
        return names.getLast();
    }

    void rename(String name) {
        names.add(name);
    }

    /** Returns the newest name that a document knows, as an app would that is updated with the table. */
    String nameIn(Value.Struct document) {
        return names.reversed().stream()
                .filter(name -> !(document.get(name) instanceof Value.Missing))
                .findFirst()
                .orElse(names.getFirst());
    }

    /** Returns the values under all names that the column has had. */
    List<Value> valuesIn(Value fields) {
        return fields instanceof Value.Struct struct
                ? names.stream().map(struct::get).toList()
                : List.of();
    }

    @Override
    public String toString() {
        return names.getFirst();
    }
}
