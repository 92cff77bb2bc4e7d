package io.ibid.server.feed;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The meters of one feed. Closing removes them from the registry. */
final class FeedMeters implements AutoCloseable {
    private static final String PREFIX = "ibid.server.feed.";

    private final MeterRegistry registry;
    private final Delivery delivery;
    private final Tags tags;
    private final List<Meter> meters = new ArrayList<>();

    FeedMeters(MeterRegistry registry, String databaseId, Delivery delivery) {
        this.registry = registry;
        this.delivery = delivery;
        this.tags =
                Tags.of("database", databaseId, "feed", delivery.definition().name());
        gauge("lag.events", "Events that the sink has not confirmed.", feed ->
                (double) feed.outbox().pendingEvents());
        gauge("lag.bytes", "Size of those events.", feed ->
                (double) feed.outbox().pendingBytes());
        gauge("lag.seconds", "Age of the oldest of those events.", Delivery::lagSeconds);
        gauge("retention.bytes", "Size that those events may reach.", feed ->
                (double) feed.definition().retentionBytes());
        gauge("failing", "1 if the last attempt to deliver has failed.", feed -> feed.problem() == null ? 0 : 1);
        counter("delivered.events", "Events that the sink has confirmed.", feed ->
                (double) feed.outbox().deliveredEvents());
        counter("dropped.events", "Undelivered events that were skipped, or that requeryRequired has replaced.", feed ->
                (double) feed.outbox().dropped());
    }

    private void gauge(String name, String help, ToDoubleFunction<Delivery> value) {
        meters.add(Gauge.builder(PREFIX + name, delivery, value)
                .description(help)
                .tags(tags)
                .register(registry));
    }

    private void counter(String name, String help, ToDoubleFunction<Delivery> value) {
        meters.add(FunctionCounter.builder(PREFIX + name, delivery, value)
                .description(help)
                .tags(tags)
                .register(registry));
    }

    @Override
    public void close() {
        meters.forEach(registry::remove);
    }
}
