package io.ibid.core.store.decision;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.query.SetCondition;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SetTable;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The documents that one step of a sweep must spare. The stored rights count, because the stored epoch vouches for their
 * documents after a crash. The newest rights count, because the documents of a value that has returned are sent only once. An
 * {@linkplain SetTable.State#incomplete incomplete} set counts as having every value. Confined to that step.
 */
final class HoldingRights {
    private final Permissions stored;
    private final @Nullable Permissions newer;
    private final List<String> incomplete;
    private final Map<String, List<SetCondition>> relaxed = new TreeMap<>();

    HoldingRights(Image image, Permissions newest) {
        SetTable.State state = SetTable.state(image);
        this.stored = state == null ? newest : newest.withMembers(state.held().members());
        this.newer = stored.members().equals(newest.members()) ? null : newest;
        this.incomplete = state == null ? List.of() : state.incomplete();
    }

    boolean covers(DocumentKey key) {
        return stored.mayRead(key.collection(), key.id())
                || (newer != null && newer.mayRead(key.collection(), key.id()))
                || (!incomplete.isEmpty() && mayBeCovered(key));
    }

    private boolean mayBeCovered(DocumentKey key) {
        StructRow row = StructRow.of(Value.Struct.EMPTY.with("_id", key.id().value()), Typing.FLEXIBLE);
        return relaxed.computeIfAbsent(key.collection(), this::relax).stream().anyMatch(rule -> rule.matches(row));
    }

    private List<SetCondition> relax(String collection) {
        SetMembers members = newer == null ? stored.members() : stored.members().plus(newer.members());
        return stored.read().naming(incomplete, collection).stream()
                .map(rule -> rule.assumingAnyValueIn(incomplete).with(members::of))
                .toList();
    }
}
