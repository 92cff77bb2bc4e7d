package io.ibid.core.sync.status;

import io.ibid.core.store.Undelivered;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The undelivered work of one user and reason, as a device reports it to servers. It names no document. Immutable.
 *
 * @param count the number of rows in {@code system:undelivered}
 * @param sinceMs the wall time at which the oldest of them was written
 */
public record UndeliveredGroup(String reason, @Nullable String userId, boolean isCarried, long count, long sinceMs) {
    /** The field of {@code __small_peer_info} that has the groups. */
    public static final String FIELD = "undelivered";

    /** Omits the device's own documents that only wait, because they reach the server no later than the report. */
    public static List<UndeliveredGroup> of(List<Undelivered> work) {
        Map<String, UndeliveredGroup> groups = new TreeMap<>();
        for (Undelivered each : work) {
            if (each.isCarried() || each.blob() != null || !each.reason().equals(Undelivered.WAITING)) {
                groups.merge(
                        each.reason() + " " + each.isCarried() + " " + each.userId(),
                        new UndeliveredGroup(each.reason(), each.userId(), each.isCarried(), 1, each.writtenAtMs()),
                        UndeliveredGroup::plus);
            }
        }
        return List.copyOf(groups.values());
    }

    /** Returns the groups of the work that a restored server has lost, and cannot list under its author itself. */
    public static List<UndeliveredGroup> ofLosses(Published now) {
        Map<String, UndeliveredGroup> groups = new TreeMap<>();
        LoginTable.User present = LoginTable.present(now.image());
        for (Value.Struct row : LossTable.rows(now.image().snapshot())) {
            if (present != null
                    && row.get("reason").equals(Value.of(Loss.SERVER_ROLLBACK))
                    && row.get("user_id") instanceof Value.Text(String user)
                    && row.get("collection") instanceof Value.Text(String collection)
                    && row.get("time") instanceof Value.Int(long listedMs)
                    && !(user.equals(present.id())
                            && LoginTable.permissionsOf(now.image(), present)
                                    .mayWrite(collection, DocumentId.of(row.get("document_id"))))) {
                groups.merge(
                        user,
                        new UndeliveredGroup(Loss.SERVER_ROLLBACK, user, false, 1, listedMs),
                        UndeliveredGroup::plus);
            }
        }
        return List.copyOf(groups.values());
    }

    /** Returns null unless the value has the form of {@link #toValue}. A device may report anything. */
    public static @Nullable UndeliveredGroup parse(Value reported) {
        return reported instanceof Value.Struct fields
                        && fields.get("reason") instanceof Value.Text(String reason)
                        && fields.get("count") instanceof Value.Int(long count)
                        && fields.get("since") instanceof Value.Int(long sinceMs)
                        && count > 0
                        && sinceMs >= 0
                ? new UndeliveredGroup(
                        reason,
                        fields.get("user_id") instanceof Value.Text(String user) ? user : null,
                        fields.get("carried").equals(Value.TRUE),
                        count,
                        sinceMs)
                : null;
    }

    private UndeliveredGroup plus(UndeliveredGroup other) {
        return new UndeliveredGroup(reason, userId, isCarried, count + other.count, Math.min(sinceMs, other.sinceMs));
    }

    public Value.Struct toValue() {
        return Value.Struct.builder()
                .put("reason", Value.of(reason))
                .put("user_id", userId == null ? Value.NULL : Value.of(userId))
                .put("carried", Value.of(isCarried))
                .put("count", Value.of(count))
                .put("since", Value.of(sinceMs))
                .build();
    }
}
