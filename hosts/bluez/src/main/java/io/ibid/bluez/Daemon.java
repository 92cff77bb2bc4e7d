package io.ibid.bluez;

import io.ibid.core.env.Logs;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One run of bluetoothd, with a copy of its objects that its signals keep current. Thread-safe. */
final class Daemon {
    private static final Logger log = Logs.of(Daemon.class);

    static final String ADAPTER = "org.bluez.Adapter1";
    static final String DEVICE = "org.bluez.Device1";
    static final String GATT_MANAGER = "org.bluez.GattManager1";
    static final String CHARACTERISTIC = "org.bluez.GattCharacteristic1";

    private static final long AWAIT_SECONDS = 30;

    private final Bus bus;
    private final String owner;
    private final DaemonSettings settings;
    private final List<Consumer<Change>> observers = new CopyOnWriteArrayList<>();

    /** The properties of each object, by interface and path. Guarded by this. */
    private final Map<String, TreeMap<String, Map<Object, Object>>> objects = new HashMap<>();

    /** The new values of an object's properties, or its removal. */
    record Change(String path, String type, Map<?, ?> values, boolean isRemoval) {
        boolean sets(String property) {
            return Objects.equals(values.get(property), true);
        }

        boolean clears(String property) {
            return isRemoval || Objects.equals(values.get(property), false);
        }
    }

    private Daemon(Bus bus, String owner, DaemonSettings settings) {
        this.bus = bus;
        this.owner = owner;
        this.settings = settings;
    }

    static Daemon attach(Bus bus, String owner, Machine machine, Runnable onAdapterChange) throws IOException {
        Daemon daemon = new Daemon(bus, owner, new DaemonSettings(machine, bus.processIdOf(owner)));
        daemon.load();
        daemon.observe(change -> {
            if (change.type().equals(GATT_MANAGER)
                    || change.type().equals(ADAPTER)
                            && (change.sets("Powered") || change.values().containsKey("Alias"))) {
                onAdapterChange.run();
            }
        });
        return daemon;
    }

    /** Signals wait for the lock, so the snapshot never overwrites a newer value. */
    private synchronized void load() throws IOException {
        bus.subscribe(owner, this::onSignal);
        Map<?, ?> all = (Map<?, ?>) call("/", "org.freedesktop.DBus.ObjectManager", "GetManagedObjects", "")
                .get(0);
        all.forEach(this::add);
    }

    private void onSignal(Bus.Signal signal) {
        List<?> arguments = signal.arguments();
        switch (signal.name()) {
            case "InterfacesAdded" -> add(arguments.get(0), arguments.get(1));
            case "InterfacesRemoved" ->
                ((List<?>) arguments.get(1))
                        .forEach(type -> apply(new Change((String) arguments.get(0), (String) type, Map.of(), true)));
            case "PropertiesChanged" ->
                apply(new Change(signal.path(), (String) arguments.get(0), (Map<?, ?>) arguments.get(1), false));
            default -> {}
        }
    }

    private void add(Object path, Object types) {
        ((Map<?, ?>) types)
                .forEach((type, values) -> apply(new Change((String) path, (String) type, (Map<?, ?>) values, false)));
    }

    private void apply(Change change) {
        synchronized (this) {
            if (change.isRemoval()) {
                objectsOf(change.type()).remove(change.path());
            } else {
                objectsOf(change.type())
                        .computeIfAbsent(change.path(), path -> new HashMap<>())
                        .putAll(change.values());
            }
            notifyAll();
        }
        observers.forEach(observer -> observer.accept(change));
    }

    private TreeMap<String, Map<Object, Object>> objectsOf(String type) {
        return objects.computeIfAbsent(type, absent -> new TreeMap<>());
    }

    /** Returns the action that ends the observation. The observer must not block. */
    Runnable observe(Consumer<Change> observer) {
        observers.add(observer);
        return () -> observers.remove(observer);
    }

    synchronized List<String> paths(String type, String prefix) {
        return List.copyOf(
                objectsOf(type).subMap(prefix, prefix + Character.MAX_VALUE).keySet());
    }

    synchronized @Nullable Object get(String path, String type, String property) {
        return objectsOf(type).getOrDefault(path, Map.of()).get(property);
    }

    boolean is(String path, String type, String property) {
        return Objects.equals(get(path, type, property), true);
    }

    String text(String path, String type, String property) {
        return Objects.toString(get(path, type, property), "");
    }

    /** Checks the condition after each change of an object, and after {@link #wakeWaiters}. */
    synchronized void await(String what, BooleanSupplier condition) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(AWAIT_SECONDS);
        try {
            while (!condition.getAsBoolean()) {
                long leftNanos = deadline - System.nanoTime();
                if (leftNanos <= 0) {
                    throw new IOException(what + " took more than " + AWAIT_SECONDS + " s");
                }
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(what + " was interrupted");
        }
    }

    synchronized void wakeWaiters() {
        notifyAll();
    }

    List<?> call(String path, String type, String method, String signature, Object... arguments) throws IOException {
        return bus.call(owner, path, type, method, signature, arguments);
    }

    /** Calls a method that ends something, which may already have ended with its device, its adapter or the daemon. */
    void release(String path, String type, String method, String signature, Object... arguments) {
        try {
            call(path, type, method, signature, arguments);
        } catch (IOException gone) {
            log.debug("Cleaning up at {} failed: {}", path, gone.getMessage());
        }
    }

    Bus bus() {
        return bus;
    }

    String owner() {
        return owner;
    }

    DaemonSettings settings() {
        return settings;
    }

    static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    static String devicePath(String adapterPath, String address) {
        return adapterPath + "/dev_" + address.replace(':', '_');
    }
}
