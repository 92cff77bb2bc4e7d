package io.ibid.server.metrics;

import io.ibid.core.database.DiskQuota;
import io.ibid.peer.runtime.DiskQuotaControl;
import io.ibid.server.admission.Admission;
import io.ibid.server.admission.DatabaseAdmission;
import io.ibid.server.admission.Resource;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.function.ToDoubleFunction;

/** The meters of admission control. A database's meters are removed together with its other meters. */
public final class AdmissionMeters {
    private static final String RESOURCE = "resource";

    private final MeterRegistry registry;
    private final Tags tags;

    private AdmissionMeters(MeterRegistry registry, Admission admission, HostedDatabase database) {
        this.registry = registry;
        this.tags = Tags.of(DatabaseMeters.LABEL, database.id());
        DatabaseAdmission own = admission.of(database);
        for (Resource resource : Resource.values()) {
            Gauge.builder("ibid.server.admission.held", admission, all -> (double) all.held(resource, database.id()))
                    .description("What the database's requests hold of a shared resource, in places or bytes.")
                    .tags(tags.and(RESOURCE, resource.text()))
                    .register(registry);
            addRejections(resource.text(), own, state ->
                    (double) state.rejections(resource).sum());
        }
        addRejections("rate", own, state -> (double) state.rateRejections());
        addRejections("write_lock", own, state -> (double) state.writeLockTimeouts());
        DiskQuotaControl disk = database.open().diskQuota();
        addRejections("disk", disk, quota -> (double) quota.rejections());
        Gauge.builder("ibid.server.disk.quota.used.ratio", own, state -> usedRatio(state, disk))
                .description("The part of its disk quota that the database uses; 0 without a quota.")
                .tags(tags)
                .register(registry);
    }

    public static void bind(MeterRegistry registry, Admission admission, Databases databases) {
        for (Resource resource : Resource.values()) {
            Gauge.builder("ibid.server.admission.capacity", admission, all -> (double) all.capacity(resource))
                    .description("What all databases share of a resource, in places or bytes.")
                    .tag(RESOURCE, resource.text())
                    .register(registry);
        }
        databases.attach(database -> new AdmissionMeters(registry, admission, database));
    }

    private <T> void addRejections(String resource, T state, ToDoubleFunction<T> count) {
        FunctionCounter.builder("ibid.server.admission.rejections", state, count)
                .description("Requests and writes that were rejected for exceeding a share or a limit.")
                .tags(tags.and(RESOURCE, resource))
                .register(registry);
    }

    private static double usedRatio(DatabaseAdmission database, DiskQuotaControl disk) {
        long limit = database.limits().diskBytes();
        return limit == DiskQuota.UNLIMITED ? 0 : (double) disk.usedBytes() / limit;
    }
}
