package io.ibid.peer.platform;

import io.ibid.runtime.radio.Radio;
import java.io.File;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The operating system around the application. The defaults are those of a JVM, and {@code ibid-android} installs its
 * own host before the application's code runs. Thread-safe.
 */
public class Host {
    /** Names the setting that raises the heap, for error messages. A program that creates the JVM sets it. */
    public static final String HEAP_OPTION_PROPERTY = "ibid.heapOption";

    private static volatile Host current = new Host();

    protected Host() {}

    public static Host current() {
        return current;
    }

    public static void install(Host host) {
        current = host;
    }

    /** Returns {@code Android}, {@code Linux}, {@code macOS}, {@code Windows} or {@code Generic}. */
    public String operatingSystem() {
        if (RuntimePlatform.isAndroid()) {
            return "Android";
        }
        String name = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
        return name.startsWith("linux")
                ? "Linux"
                : name.startsWith("mac") ? "macOS" : name.startsWith("windows") ? "Windows" : "Generic";
    }

    /** Returns the device's name, or null to use the host name. */
    public @Nullable String deviceName() {
        return null;
    }

    /**
     * Returns the parent of relative persistence directories. It is null on Android until the Android host is
     * installed, because only a Context knows it.
     */
    public @Nullable File rootDirectory() {
        return switch (operatingSystem()) {
            case "Android" -> null;
            case "macOS" -> new File(System.getProperty("user.home", "."), "Library/Application Support/Ditto");
            default -> new File("").getAbsoluteFile();
        };
    }

    /**
     * Returns the heap size on which the memory budget is based. All databases together use at most five eighths of it.
     * It is read once.
     */
    public long budgetedHeapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** Returns the part of the budgeted heap on which the sizes of the caches are based. It is read once. */
    public long cachingHeapBytes() {
        return budgetedHeapBytes();
    }

    /** Whether the calling thread must not use the disk or the network; see {@link MainThread}. */
    public boolean isMainThread() {
        return false;
    }

    /** Writes to the system's log, or returns false if there is none. */
    public boolean tryLog(Level level, String message) {
        return false;
    }

    /** Returns the factory of sockets that trust the system's certificate authorities. */
    public SSLSocketFactory systemTlsSockets() {
        return (SSLSocketFactory) SSLSocketFactory.getDefault();
    }

    public TlsProvider tls() {
        return TlsProvider.ofRuntime();
    }

    /**
     * Returns the modules that Jackson needs on this platform to map the application's classes. The host does not
     * depend on Jackson, so it cannot name their type.
     */
    public List<?> jacksonModules() {
        return List.of();
    }

    /** Returns the Bluetooth driver, or null if the host has none of its own. Must not block. */
    public Radio.@Nullable Driver bluetooth() {
        return null;
    }

    /**
     * Returns the Wi-Fi Aware driver, whose streams are TCP connections, or null if the device has none. Must not
     * block.
     */
    public Radio.@Nullable Driver wifiAware() {
        return null;
    }

    /** Resolves a host name or a literal address. May block. */
    public InetAddress resolve(String name) throws UnknownHostException {
        return InetAddress.getByName(name);
    }

    /** Binds a socket that is about to connect to the network that reaches the destination, if the system does not. */
    public void chooseNetwork(Socket socket, InetAddress destination) {}

    /**
     * Called for each commit and large frame, after which sync has work to do for a moment. A host whose processor
     * sleeps stays awake for it. This must be cheap.
     */
    public void onSyncWork() {}

    /**
     * As {@link #onSyncWork}, for work that waits: a dial, a login, or a message that has no response yet.
     *
     * @return ends the work; idempotent, and any thread may run it
     */
    public Runnable beginSyncWork() {
        return () -> {};
    }

    /** Called when a database has opened. Like the other events, this must not block. */
    public void onOpened(HostedDatabase database) {}

    /** Called when sync has started or stopped, or its transport configuration has changed. */
    public void onSyncChanged(HostedDatabase database) {}

    /** Called when the application reports that the user has granted or denied permissions. */
    public void onPermissionsChanged() {}

    public void onClosed(HostedDatabase database) {}
}
