package io.ibid.core.store.record;

import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Node;
import io.ibid.core.crdt.Sibling;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/** The result of {@code conflicts(document)}: the fields that have different concurrent values. Used once. */
final class ConflictList {
    private final Document document;
    private final List<Value> entries = new ArrayList<>();

    private ConflictList(Record record) {
        this.document = record.document();
    }

    /** Returns an array of {@code {path, values}}, or MISSING when no field has a conflict. */
    static Value of(Record record) {
        if (record.vv().size() < 2) {
            return Value.MISSING; // a conflict takes two actors
        }
        ConflictList list = new ConflictList(record);
        list.visit(list.document.reading().root(), Path.ROOT);
        return list.entries.isEmpty() ? Value.MISSING : new Value.Array(list.entries);
    }

    private void visit(Node.Branch map, Path parent) {
        for (int i = 0; i < map.size(); i++) {
            Path path = parent.child(map.name(i));
            List<Sibling> siblings = document.siblings(path);
            if (isConflict(siblings)) {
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

    /**
     * An author that changes a field's type leaves a sibling too, but does not conflict with itself. Siblings of one
     * type are always concurrent, even if they are from two histories of one author.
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
