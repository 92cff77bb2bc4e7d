package io.ibid.core.query.execution;

import io.ibid.core.query.expression.Scope;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.SeenKeys;

/** The ids that one INSERT was given, packed and charged to the statement's memory. Confined to the statement. */
final class DistinctIds {
    private final Scope scope;
    private final WrittenIds ids = new WrittenIds();
    private final SeenKeys<DocumentId> seen =
            new SeenKeys<>(position -> DocumentId.of(ids.get(position)), id -> SeenKeys.hash(0, id));

    DistinctIds(Scope scope) {
        this.scope = scope;
    }

    /** Adds an id, and returns false if it was added before. */
    boolean add(DocumentId id) {
        long tableBytes = seen.memoryBytes();
        boolean isNew = seen.put(id, ids.size()) < 0;
        long grown = ids.append(id.value()) + seen.memoryBytes() - tableBytes;
        if (grown > 0) {
            scope.memory().grow(grown, "The list of inserted ids", "insert fewer documents at a time");
        }
        return isNew;
    }
}
