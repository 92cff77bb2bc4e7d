package io.ibid.core.store.decision;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Record;
import java.util.ArrayList;
import java.util.List;

/** Drops carried copies, and lists the loss in the same commit. A copy that a later eviction has replaced stays. */
public record OverflowDecision(List<HiddenCopies.Entry> dropped, Loss loss) implements Decision {
    @Override
    public Change decide(Head head) {
        HiddenCopies stored = new HiddenCopies(head.image());
        List<Change.DocumentChange> releases = new ArrayList<>();
        for (HiddenCopies.Entry entry : dropped) {
            Record copy = stored.carried(entry.key());
            if (copy != null && copy.commit() == entry.commit()) {
                releases.add(new Change.Release(entry.key(), List.of(HiddenKeys.CARRIED), /* isAlone= */ true, null));
            }
        }
        return releases.isEmpty()
                ? Change.NOTHING
                : new Change.Local(
                        head.tick(),
                        releases,
                        head.lossPuts(List.of(loss)),
                        head.effects(head.image().identity().epoch()));
    }
}
