package io.ibid.postgres.push;

import io.ibid.core.value.Value;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.session.PushLedger;
import io.ibid.postgres.table.Column;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps the duplicates of an event out of its rejection, since they have had their outcome. Used for one SQL transaction. */
final class NewParts {
    /** By sequence number, the {@link Refusal#part} that is left of each update with duplicates. */
    private final Map<Long, Value.Struct> parts = new HashMap<>();

    /** Like {@link DuplicateWrites#remove}, and notes what is left of each change. */
    List<PendingChange> removeDuplicates(
            List<PendingChange> changes, Map<Long, List<PushLedger.@Nullable Entry>> pushed) {
        List<PendingChange> rest = DuplicateWrites.remove(changes, pushed);
        for (int i = 0; i < changes.size(); i++) {
            if (pushed.containsKey(changes.get(i).sequence())) {
                note(changes.get(i), rest.get(i).change());
            }
        }
        return rest;
    }

    private void note(PendingChange whole, RowChange rest) {
        if (rest.event().equals(whole.change().event()) || rest.event().before() == null || whole.isDeletion()) {
            return;
        }
        Value.Struct part = Value.Struct.EMPTY;
        for (Column column : rest.writtenColumns()) {
            Long increment = rest.increment(column);
            part = part.with(rest.field(column), increment == null ? Value.NULL : Value.of((long) increment));
        }
        if (!part.isEmpty()) {
            parts.put(whole.sequence(), part);
        }
    }

    /** Returns final refusals as they must be listed. */
    Map<PendingChange, Refusal> narrow(Map<PendingChange, Refusal> refusals) {
        Map<PendingChange, Refusal> listed = new LinkedHashMap<>(refusals);
        listed.replaceAll((change, refusal) -> {
            Value.Struct part = parts.get(change.sequence());
            return part == null || refusal.part() != null || change.change().isCollision()
                    ? refusal
                    : refusal.ofPart(part);
        });
        return listed;
    }
}
