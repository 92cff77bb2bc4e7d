package io.ibid.server.metrics;

import io.ibid.runtime.version.Release;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * The meters of the process. Micrometer's own binders for garbage collection and CPU are not used: the first needs the
 * module {@code jdk.management}, and the names of the second break Prometheus's conventions.
 */
final class JvmMeters {
    private JvmMeters() {}

    static void bindTo(MeterRegistry registry) {
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            FunctionCounter.builder("jvm.gc.collection.seconds", collector, gc -> gc.getCollectionTime() / 1e3)
                    .description("Time spent in garbage collection.")
                    .tag("gc", collector.getName())
                    .register(registry);
        }
        FunctionCounter.builder("process.cpu.seconds", ProcessHandle.current(), JvmMeters::cpuSeconds)
                .description("CPU time that the process has used.")
                .register(registry);
        Gauge.builder("ibid.server.build.info", () -> 1)
                .description("The version of Ibid.")
                .tag("version", Release.VERSION)
                .register(registry);
    }

    private static double cpuSeconds(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
    }
}
