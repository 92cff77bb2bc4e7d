package io.ibid.spring;

import io.ibid.Ditto;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Owns the database: starts its sync after all beans are ready, and delivers the last changes before closing it.
 * {@link FinalClosing} calls {@link #close}.
 */
final class DatabaseLifecycle implements SmartLifecycle, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseLifecycle.class);

    /** Sync starts before web servers, schedulers and listeners, and pauses after them. */
    private static final int PHASE = -1_000;

    private final Ditto ditto;
    private final IbidProperties.Sync properties;
    private final boolean isTemporary;
    private final BooleanSupplier isContextClosing;
    private volatile boolean isRunning;

    /** Whether {@link #start} starts sync. After a pause of the context, sync resumes if it was active. */
    private volatile boolean startsSync;

    /** @param isTemporary whether this is a test's database, whose undelivered changes need no warning */
    DatabaseLifecycle(
            Ditto ditto, IbidProperties.Sync properties, boolean isTemporary, BooleanSupplier isContextClosing) {
        this.ditto = ditto;
        this.properties = properties;
        this.isTemporary = isTemporary;
        this.isContextClosing = isContextClosing;
        this.startsSync = properties.autoStart();
    }

    Ditto ditto() {
        return ditto;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public void start() {
        if (startsSync) {
            ditto.sync.start();
        }
        isRunning = true;
    }

    /** Spring destroys the beans of a closing context after this call. They may write, so only a pause stops sync. */
    @Override
    public void stop() {
        isRunning = false;
        startsSync = !ditto.isClosed() && ditto.sync.isActive();
        if (startsSync && !isContextClosing.getAsBoolean()) {
            new FinalDelivery(ditto, properties.shutdownTimeout()).run();
            ditto.sync.stop();
        }
    }

    @Override
    public void close() {
        if (ditto.isClosed()) {
            return;
        }
        try (ditto) {
            new FinalDelivery(ditto, properties.shutdownTimeout()).run();
            DatabaseReadings readings = new DatabaseReadings(ditto);
            long undelivered = readings.waiting() + readings.refused();
            if (undelivered > 0 && !isTemporary) {
                LOG.warn(
                        "The database closes with undelivered changes: {}. Keep the directory {}, which holds them",
                        undelivered,
                        ditto.getAbsolutePersistenceDirectory());
            }
        }
    }
}
