package io.ibid.runtime.diagnosis;

import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.status.UndeliveredGroup;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The undelivered work in one device's last report to this server. Immutable.
 *
 * @param groups at least one, the oldest first
 */
public record ReportedWork(
        PeerKey device, @Nullable String deviceName, Value reportedAt, List<UndeliveredGroup> groups) {
    /** A modified device must not fill the server's memory with its report. */
    private static final int GROUPS_MAX = 64;

    /** Work that only waits is normal for this long. */
    private static final long PATIENCE_MS = 3_600_000;

    /** Scans all reports. Returns the devices that have undelivered work, those with the oldest work first. */
    public static List<ReportedWork> of(Published now) {
        List<ReportedWork> devices = new ArrayList<>();
        now.scanWhile(DocumentKey.SMALL_PEER_INFO, Span.ALL, record -> {
            ReportedWork work = record.isTombstone()
                    ? null
                    : parse(record.row(Typing.FLEXIBLE).document());
            return work == null || devices.add(work);
        });
        devices.sort(Comparator.comparingLong(work -> work.groups.getFirst().sinceMs()));
        return devices;
    }

    private static @Nullable ReportedWork parse(Value.Struct report) {
        if (!(report.get(UndeliveredGroup.FIELD) instanceof Value.Array(List<Value> reported))
                || !(report.get("_id") instanceof Value.Text(String id))) {
            return null;
        }
        List<UndeliveredGroup> groups = reported.stream()
                .map(UndeliveredGroup::parse)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingLong(UndeliveredGroup::sinceMs))
                .limit(GROUPS_MAX)
                .toList();
        try {
            return groups.isEmpty()
                    ? null
                    : new ReportedWork(
                            PeerKey.parse(id),
                            report.get("device_name") instanceof Value.Text(String name) ? name : null,
                            report.get("last_updated_at") instanceof Value.Text time ? time : Value.NULL,
                            groups);
        } catch (IbidException notOfDevice) {
            return null; // an operator has inserted this document
        }
    }

    /** Returns the age of a group's oldest work. A device's clock may be ahead. */
    public static long ageMs(UndeliveredGroup group, long nowMs) {
        return Math.max(0, nowMs - group.sinceMs());
    }

    /** Returns the rows of {@code system:undelivered_by_device}. */
    List<Value.Struct> rows(long nowMs) {
        List<Value.Struct> rows = new ArrayList<>();
        for (UndeliveredGroup group : groups) {
            rows.add(group.toValue()
                    .with("_id", Value.of(device + "/" + rows.size()))
                    .with("peer", Value.of(device.toString()))
                    .with("device_name", deviceName == null ? Value.NULL : Value.of(deviceName))
                    .with("age_seconds", Value.of(ageMs(group, nowMs) / 1_000))
                    .with("reported_at", reportedAt));
        }
        return rows;
    }

    /** Returns null if all the work is young and only waits. */
    @Nullable
    Finding finding(long nowMs) {
        List<String> stuck = groups.stream()
                .filter(group -> !group.reason().equals(Undelivered.WAITING) || ageMs(group, nowMs) >= PATIENCE_MS)
                .map(group -> describe(group, nowMs))
                .toList();
        return stuck.isEmpty()
                ? null
                : new Finding(
                                Cause.STRANDED_WORK,
                                Sentences.capitalized(Sentences.peer(device, deviceName))
                                        + " last reported undelivered work: " + String.join("; ", stuck) + ".")
                        .withPeer(device);
    }

    private static String describe(UndeliveredGroup group, long nowMs) {
        String user = group.userId();
        String owner =
                group.isCarried() ? " of other devices" : user == null ? "" : " of the user " + Sentences.quoted(user);
        return group.count() + (group.count() == 1 ? " change" : " changes") + owner + " ("
                + Sentences.shortened(group.reason()) + "), up to " + Sentences.duration(ageMs(group, nowMs)) + " old";
    }
}
