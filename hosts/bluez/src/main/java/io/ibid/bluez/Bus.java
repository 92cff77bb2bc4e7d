package io.ibid.bluez;

import io.ibid.core.env.Logs;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.freedesktop.dbus.DBusPath;
import org.freedesktop.dbus.connections.IDisconnectCallback;
import org.freedesktop.dbus.connections.impl.DBusConnection;
import org.freedesktop.dbus.connections.impl.DBusConnectionBuilder;
import org.freedesktop.dbus.exceptions.DBusException;
import org.freedesktop.dbus.interfaces.DBusInterface;
import org.freedesktop.dbus.interfaces.Properties;
import org.freedesktop.dbus.matchrules.DBusMatchRuleBuilder;
import org.freedesktop.dbus.messages.Message;
import org.freedesktop.dbus.messages.MethodCall;
import org.freedesktop.dbus.types.Variant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A connection to the system's D-Bus. Values arrive as plain maps, lists and strings, and failures as
 * {@link IOException}. Thread-safe.
 */
final class Bus implements AutoCloseable {
    private static final Logger log = Logs.of(Bus.class);

    private static final String BUS = "org.freedesktop.DBus";
    private static final String BLUEZ = "org.bluez";
    private static final long REPLY_SECONDS = 30;

    private final DBusConnection connection;
    private volatile boolean isLost;

    /** An error response from the callee, or from the bus on its behalf. */
    static final class ErrorReply extends IOException {
        private final String name;

        ErrorReply(String method, String name, List<?> details) {
            super(method + " returned " + name
                    + (details.isEmpty() ? "" : " (" + details.get(0).toString().strip() + ")"));
            this.name = name;
        }

        boolean is(String simpleName) {
            return name.endsWith("." + simpleName);
        }
    }

    record Signal(String path, String name, List<?> arguments) {}

    private Bus(String address, Runnable onLost) throws IOException {
        this.connection = open(address, () -> {
            isLost = true;
            onLost.run();
        });
    }

    /** @param onChange runs when the bus is lost, and when bluetoothd starts or stops */
    static Bus connect(String address, Runnable onChange) throws IOException {
        Bus bus = new Bus(address, onChange);
        try {
            bus.subscribe(BUS, signal -> {
                if (signal.arguments().contains(BLUEZ)) {
                    onChange.run();
                }
            });
            return bus;
        } catch (IOException failed) {
            bus.close();
            throw failed;
        }
    }

    private static DBusConnection open(String address, Runnable onLost) throws IOException {
        try {
            DBusConnectionBuilder builder =
                    DBusConnectionBuilder.forAddress(address).withShared(false);
            // Each GATT write arrives as a method call. The default of four threads would reorder them.
            builder.receivingThreadConfig().withMethodCallThreadCount(1).withSignalThreadCount(1);
            builder.transportConfig().withTimeout(1);
            builder.withDisconnectCallback(new IDisconnectCallback() {
                @Override
                public void disconnectOnError(IOException cause) {
                    onLost.run();
                }
            });
            return builder.build();
        } catch (DBusException | RuntimeException | OutOfMemoryError failed) { // also a thread that cannot start

            throw new IOException(failed.getMessage(), failed);
        } catch (LinkageError missing) {
            throw new IOException(
                    "dbus-java needs the Java modules java.xml, jdk.net and jdk.security.auth (" + missing + ")",
                    missing);
        }
    }

    boolean isConnected() {
        return !isLost && connection.isConnected();
    }

    /**
     * Returns the unique name of the running bluetoothd, or null. A call to such a name never starts a service that the
     * user has stopped.
     */
    @Nullable
    String bluezOwner() throws IOException {
        try {
            return askBus("GetNameOwner", BLUEZ);
        } catch (ErrorReply reply) {
            if (reply.is("NameHasNoOwner")) {
                return null;
            }
            throw reply;
        }
    }

    String processIdOf(String owner) throws IOException {
        return askBus("GetConnectionUnixProcessID", owner);
    }

    private String askBus(String method, String name) throws IOException {
        return call(BUS, "/org/freedesktop/DBus", BUS, method, "s", name).get(0).toString();
    }

    List<?> call(String owner, String path, String type, String method, String signature, Object... arguments)
            throws IOException {
        try {
            MethodCall call = connection
                    .getMessageFactory()
                    .createMethodCall(
                            owner, path, type, method, (byte) 0, signature.isEmpty() ? null : signature, arguments);
            connection.sendMessage(call);
            Message reply = call.getReply(TimeUnit.SECONDS.toMillis(REPLY_SECONDS));
            if (reply == null) {
                throw new InterruptedIOException(method
                        + (Thread.currentThread().isInterrupted()
                                ? " was interrupted"
                                : " got no reply in " + REPLY_SECONDS + " s"));
            }
            if (reply instanceof org.freedesktop.dbus.messages.Error) {
                throw new ErrorReply(method, reply.getName(), argumentsOf(reply));
            }
            return argumentsOf(reply);
        } catch (DBusException | RuntimeException failed) {
            throw new IOException(method + " failed: " + failed.getMessage(), failed);
        }
    }

    /** The handler gets all signals of the sender in order, until the bus is closed. */
    void subscribe(String sender, Consumer<Signal> handler) throws IOException {
        try {
            connection.addGenericSigHandler(
                    DBusMatchRuleBuilder.create()
                            .withType("signal")
                            .withSender(sender)
                            .build(),
                    signal -> {
                        try {
                            if (sender.equals(signal.getSource())) {
                                handler.accept(new Signal(signal.getPath(), signal.getName(), argumentsOf(signal)));
                            }
                        } catch (DBusException malformed) {
                            log.warn(
                                    "Reading the D-Bus signal {} failed: {}", signal.getName(), malformed.getMessage());
                        }
                    });
        } catch (DBusException | RuntimeException failed) {
            throw new IOException("subscribing to D-Bus signals failed: " + failed.getMessage(), failed);
        }
    }

    /** Replaces the object of the same path. */
    void export(DBusInterface object) throws IOException {
        try {
            connection.unExportObject(object.getObjectPath());
            connection.exportObject(object);
        } catch (DBusException failed) {
            throw new IOException("exporting " + object.getObjectPath() + " failed: " + failed.getMessage(), failed);
        }
    }

    void announce(String path, String type, String property, Object value) throws IOException {
        try {
            connection.sendMessage(
                    new Properties.PropertiesChanged(path, type, Map.of(property, new Variant<>(value)), List.of()));
        } catch (DBusException | RuntimeException failed) {
            throw new IOException("sending a D-Bus signal failed: " + failed.getMessage(), failed);
        }
    }

    private static List<?> argumentsOf(Message message) throws DBusException {
        Object[] arguments = message.getParameters();
        return arguments == null
                ? List.of()
                : Stream.of(arguments).map(Bus::plain).toList();
    }

    static Object plain(Object value) {
        if (value instanceof Variant<?> variant) {
            return plain(variant.getValue());
        }
        if (value instanceof DBusPath path) {
            return path.getPath();
        }
        if (value instanceof Map<?, ?> map) {
            Map<Object, Object> copy = new HashMap<>();
            map.forEach((key, entry) -> copy.put(plain(key), plain(entry)));
            return copy;
        }
        return value instanceof Object[] array ? List.of(array) : value;
    }

    /** dbus-java delivers bytes as an array or as a list, depending on their place in the message. */
    static byte[] bytes(Object value) {
        if (value instanceof List<?> list) {
            ByteBuffer bytes = ByteBuffer.allocate(list.size());
            list.forEach(element -> bytes.put((Byte) element));
            return bytes.array();
        }
        return (byte[]) value;
    }

    @Override
    public void close() {
        connection.disconnect();
    }
}
