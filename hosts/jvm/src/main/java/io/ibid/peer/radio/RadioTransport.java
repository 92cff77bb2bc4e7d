package io.ibid.peer.radio;

import io.ibid.core.env.Logs;
import io.ibid.peer.discovery.Membership;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.Threads;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.radio.Radio.Problem;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.radio.RadioStatus;
import io.ibid.runtime.radio.RadioStatus.State;
import java.util.Iterator;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * One kind of radio as a transport of one database. After any change, {@link #reconcile} brings the radio to the
 * desired state. Nothing is polled, and without a driver there is no thread. Any thread but the loop's.
 */
public final class RadioTransport {
    private static final Logger log = Logs.of(RadioTransport.class);

    private static final long CLOSE_WAIT_MS = 1_000;

    /** The desired state of an open radio. A change reopens the radio, and its links resume. */
    private record Plan(Radio.Driver driver, Radio.Settings settings, Membership membership) {}

    private sealed interface Phase {}

    private record Inactive(State reason) implements Phase {}

    private record Open(Plan plan, OpenRadio radio) implements Phase {}

    private record Condition(State state, List<Problem> problems) {}

    private final RadioKind kind;
    private final RadioContext context;
    private final Supplier<Membership> membership;
    private final AtomicBoolean isWakingUp = new AtomicBoolean();

    private volatile Phase phase = new Inactive(State.STOPPED);
    private volatile RadioMode mode = RadioMode.OFF;
    private volatile Radio.@Nullable Driver ownDriver;
    /** Null unless sync is active and the radio is enabled. */
    private volatile Radio.@Nullable Driver driver;

    private Radio.Settings settings = Radio.Settings.DEFAULT;
    private boolean isStarted;
    private CountDownLatch adapterFreed = new CountDownLatch(0);
    private Condition reported = new Condition(State.STOPPED, List.of());
    private Consumer<RadioStatus> listener = status -> {};

    public RadioTransport(RadioKind kind, RadioContext context, Supplier<Membership> membership) {
        this.kind = kind;
        this.context = context;
        this.membership = membership;
    }

    /** Sets the application's driver. Null returns to the platform's driver. */
    public synchronized void setDriver(Radio.@Nullable Driver own) {
        ownDriver = own;
        driver = null;
        chooseDriver();
    }

    public synchronized void configure(RadioMode newMode, Radio.Settings newSettings) {
        mode = newMode;
        settings = newSettings;
        chooseDriver();
    }

    /** Sets the listener for changes of the state or the problems. It must not block. */
    public synchronized void whenConditionChanges(Consumer<RadioStatus> newListener) {
        listener = newListener;
    }

    public synchronized void start() {
        isStarted = true;
        chooseDriver();
    }

    /** Stops the radio, and briefly waits for the driver to close it, because the process may end next. */
    public synchronized void stop() {
        isStarted = false;
        chooseDriver();
        try {
            if (!adapterFreed.await(CLOSE_WAIT_MS, TimeUnit.MILLISECONDS)) {
                log.debug("The {} driver is still closing its radio", kind.title());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void chooseDriver() {
        if (!isStarted || mode == RadioMode.OFF) {
            driver = null;
        } else if (driver == null) {
            driver = ownDriver == null ? PlatformDrivers.find(kind) : ownDriver;
        }
        reconcile();
    }

    /** Schedules {@link #reconcile}. It takes no lock, so any thread may call it. */
    public void wakeUp() {
        if (driver != null && isWakingUp.compareAndSet(false, true)) {
            Threads.start("ibid-radio-reconcile", this::reconcile);
        }
    }

    public synchronized void reconcile() {
        isWakingUp.set(false);
        Radio.Driver chosen = driver;
        if (!isStarted) {
            enter(new Inactive(State.STOPPED));
        } else if (chosen == null) {
            enter(new Inactive(mode == RadioMode.OFF ? State.DISABLED : State.NO_DRIVER));
        } else {
            activate(new Plan(chosen, settings, membership.get()));
        }
        if (phase instanceof Open open) {
            open.radio().setBackground(context.database().parameters().current().isInBackground());
        }
        report();
    }

    private void activate(Plan plan) {
        if (!context.transport().canAuthenticate()
                || plan.membership().secrets().isEmpty()) {
            enter(new Inactive(State.NO_CREDENTIAL));
        } else if (!(phase instanceof Open open && open.plan().equals(plan))) {
            context.database().sync().deliveries().expectRemotePeer();
            OpenRadio radio =
                    new OpenRadio(kind, context, plan.driver(), plan.settings(), plan.membership(), this::wakeUp);
            enter(new Open(plan, radio));
            radio.start(adapterFreed);
        }
    }

    private void enter(Phase next) {
        if (phase instanceof Open open) {
            adapterFreed = open.radio().close();
        }
        phase = next;
    }

    private void report() {
        RadioStatus status = status();
        Condition before = reported;
        reported = new Condition(status.state(), status.problems());
        if (reported.equals(before)) {
            return;
        }
        Level level = status.isRequested() || status.state() == State.ON ? Level.WARN : Level.DEBUG;
        for (Problem problem : status.problems()) {
            if (!before.problems().contains(problem)) {
                log.atLevel(level).log("{}: {} {}", kind.title(), problem.cause(), problem.remedy());
            }
        }
        if (status.state() == State.NO_DRIVER && status.isRequested()) {
            log.warn(
                    "{} has no driver: it needs Android, or Linux with ibid-bluez and an {} other than none",
                    kind.title(),
                    AdapterChoice.VARIABLE);
        } else if (status.state() == State.ON && before.state() != State.ON) {
            log.info("Discovering peers by {}", kind.title());
        }
        listener.accept(status);
    }

    /** Any thread; does not block. */
    public RadioStatus status() {
        boolean isRequested = mode == RadioMode.REQUESTED || (mode != RadioMode.OFF && ownDriver != null);
        return switch (phase) {
            case Inactive(State reason) -> RadioStatus.inactive(kind, reason, isRequested);
            case Open open -> open.radio().status(isRequested);
        };
    }

    /** Finds the driver for a database that has none of its own. */
    private static final class PlatformDrivers {
        private static final Logger log = Logs.of(PlatformDrivers.class);

        static Radio.@Nullable Driver find(RadioKind kind) {
            if (kind == RadioKind.WIFI_AWARE) {
                return Host.current().wifiAware();
            }
            Radio.Driver hosted = Host.current().bluetooth();
            if (hosted != null || Host.current().operatingSystem().equals("Android")) {
                return hosted;
            }
            return AdapterChoice.ofProcess().allowsNone() ? null : fromClassPath();
        }

        private static Radio.@Nullable Driver fromClassPath() {
            try {
                Iterator<DriverFinder> finders = ServiceLoader.load(
                                DriverFinder.class, DriverFinder.class.getClassLoader())
                        .iterator();
                return finders.hasNext() ? finders.next().find() : null;
            } catch (ServiceConfigurationError | LinkageError broken) {
                log.warn("Cannot load the Bluetooth driver on the class path: {}", broken.toString());
                return null;
            }
        }
    }
}
