package io.ibid.core.refusal;

import io.ibid.core.crdt.Delta;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.RefusedTable;
import io.ibid.core.store.image.RefusedVersion;
import io.ibid.core.store.image.SidePut;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An operator's decisions on one row of {@code system:refused}. Used once; read the outcome after the write. */
public final class RefusalReview {
    /** The result of the last decision. */
    public enum Outcome {
        DONE,
        /** The row is gone, or a newer version has replaced it. */
        NOT_LISTED,
        /** The version builds on one that is gone, exceeds a document's bounds, or is dated too far ahead. */
        UNMERGEABLE
    }

    private final String id;
    private Outcome outcome = Outcome.NOT_LISTED;

    public RefusalReview(String id) {
        this.id = id;
    }

    public Outcome outcome() {
        return outcome;
    }

    /** Merges the version as if its author had been permitted. That ends its row, and {@link #dismiss} frees its space. */
    public Proposal accept(Head head) {
        RefusedRow row = find(head);
        Delta delta = RefusedTable.delta(head.newest().image().snapshot(), id);
        if (row == null || delta == null) {
            outcome = Outcome.NOT_LISTED;
            return Change.NOTHING;
        }
        Proposal proposal = head.unit(new AcceptedUnit(
                head.storeId(), row.details().document(), delta, row.details().userId(), head.wallMs()));
        boolean isMerged = proposal instanceof Change change && change.makesCommit();
        outcome = isMerged ? Outcome.DONE : Outcome.UNMERGEABLE;
        return isMerged ? proposal : Change.NOTHING;
    }

    /** Drops the version's values. The device keeps the work, and its retries do not list it again. */
    public Change dismiss(Head head) {
        outcome = find(head) == null ? Outcome.NOT_LISTED : Outcome.DONE;
        RefusalQuota.invalidate(head);
        List<RefusedVersion> versions = versions(head);
        List<SidePut> puts = RefusedTable.replacement(
                RefusedTable.hashIn(id),
                versions,
                versions.stream()
                        .map(version -> version.id().equals(id) ? version.closed() : version)
                        .toList());
        return puts.isEmpty() ? Change.NOTHING : head.localState(puts);
    }

    private @Nullable RefusedRow find(Head head) {
        return versions(head).stream()
                .filter(version -> version.id().equals(id))
                .flatMap(version -> Stream.ofNullable(RefusedWork.rowOf(head.newest(), version, head.wallMs())))
                .findFirst()
                .orElse(null);
    }

    private List<RefusedVersion> versions(Head head) {
        return RefusedTable.versions(head.newest().image().snapshot(), RefusedTable.hashIn(id));
    }
}
