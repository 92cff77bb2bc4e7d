package io.ibid.server.metrics;

import io.ibid.core.refusal.RefusedRow;
import io.ibid.core.refusal.RefusedWork;
import io.ibid.core.store.Undelivered;
import io.ibid.core.sync.status.UndeliveredGroup;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.diagnosis.ReportedWork;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server's meters of the work that has not reached its documents. Thread-safe. */
final class StuckWorkMeters {
    private static final String PREFIX = "ibid.server.";

    /** Only the devices with the oldest work get series of their own. */
    private static final int DEVICES_MAX = 1_000;

    /** A device may report any text, which must not become a label. */
    private static final Set<String> REASONS = Stream.concat(
                    Stream.of(
                            Undelivered.WAITING,
                            Undelivered.OTHER_USER,
                            Undelivered.BLOB_TOO_BIG,
                            Undelivered.BLOB_DAMAGED),
                    Arrays.stream(SetAsideReason.values()).map(SetAsideReason::label))
            .collect(Collectors.toUnmodifiableSet());

    private final OpenDatabase database;
    private final MultiGauge changes;
    private final MultiGauge ages;
    private volatile int devices;
    private volatile int refused;
    private volatile long refusedAgeMs;

    StuckWorkMeters(MeterRegistry registry, OpenDatabase database, Tags tags) {
        this.database = database;
        this.changes = MultiGauge.builder(PREFIX + "undelivered.changes")
                .description("Changes and attachments that a device last reported as undelivered.")
                .tags(tags)
                .register(registry);
        this.ages = MultiGauge.builder(PREFIX + "undelivered.age.seconds")
                .description("Age of the oldest of them.")
                .tags(tags)
                .register(registry);
        Gauge.builder(PREFIX + "refused.changes", this, meters -> meters.refused)
                .description("Refused changes that await a review.")
                .tags(tags)
                .register(registry);
        Gauge.builder(PREFIX + "refused.age.seconds", this, meters -> meters.refusedAgeMs / 1_000.0)
                .description("Time since the oldest of them was listed.")
                .tags(tags)
                .register(registry);
        Gauge.builder(PREFIX + "undelivered.devices", this, meters -> meters.devices)
                .description("Devices that last reported undelivered work.")
                .tags(tags)
                .register(registry);
    }

    /** Collects the figures for the next scrape. */
    void refresh() {
        long nowMs = database.clock().wallMs();
        List<ReportedWork> reports = database.read(ReportedWork::of);
        List<MultiGauge.Row<?>> changeRows = new ArrayList<>();
        List<MultiGauge.Row<?>> ageRows = new ArrayList<>();
        for (ReportedWork report : reports.subList(0, Math.min(reports.size(), DEVICES_MAX))) {
            byReason(report).forEach((reason, groups) -> {
                Tags labels = Tags.of("device", report.device().toString(), "reason", reason);
                changeRows.add(MultiGauge.Row.of(
                        labels,
                        groups.stream().mapToDouble(UndeliveredGroup::count).sum()));
                ageRows.add(MultiGauge.Row.of(labels, ReportedWork.ageMs(groups.getFirst(), nowMs) / 1_000.0));
            });
        }
        List<RefusedRow> rows = database.read(now -> RefusedWork.listed(now, nowMs));
        refused = rows.size();
        refusedAgeMs = rows.isEmpty() ? 0 : Math.max(0, nowMs - rows.getFirst().listedAtMs());
        devices = reports.size();
        changes.register(changeRows, /* overwrite= */ true);
        ages.register(ageRows, /* overwrite= */ true);
    }

    private static Map<String, List<UndeliveredGroup>> byReason(ReportedWork report) {
        return report.groups().stream()
                .collect(Collectors.groupingBy(
                        group -> REASONS.contains(group.reason()) ? group.reason() : SetAsideReason.UNKNOWN.label(),
                        TreeMap::new,
                        Collectors.toList()));
    }
}
