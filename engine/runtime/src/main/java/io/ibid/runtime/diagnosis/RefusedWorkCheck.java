package io.ibid.runtime.diagnosis;

import io.ibid.core.database.Database;
import io.ibid.core.refusal.RefusedRow;
import io.ibid.core.refusal.RefusedWork;
import io.ibid.core.store.read.Published;
import java.util.List;

/** Summarizes a server's {@code system:refused} in one finding. */
public final class RefusedWorkCheck {
    private RefusedWorkCheck() {}

    public static List<Finding> findings(Database database) {
        long nowMs = database.clock().wallMs();
        List<RefusedRow> rows;
        try (Published now = database.published()) {
            rows = RefusedWork.listed(now, nowMs);
        }
        if (rows.isEmpty()) {
            return List.of();
        }
        RefusedRow oldest = rows.getFirst();
        return List.of(new Finding(
                Cause.REFUSED_WORK,
                "Refused changes that await a review: " + rows.size() + ". The oldest came from the user "
                        + Sentences.quoted(oldest.details().userId()) + " "
                        + Sentences.duration(Math.max(0, nowMs - oldest.listedAtMs())) + " ago."
                        + (RefusedWork.isAtQuota(rows)
                                ? " The list has reached a quota, so further work stays only on the devices."
                                : "")));
    }
}
