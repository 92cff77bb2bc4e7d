package io.ibid.peer.radio;

import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Host;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.radio.RadioKind;
import java.util.Iterator;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Finds the driver for a database that has none of its own. */
final class PlatformDrivers {
    private static final Logger log = Logs.of(PlatformDrivers.class);

    private PlatformDrivers() {}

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
            Iterator<DriverFinder> finders = ServiceLoader.load(DriverFinder.class, DriverFinder.class.getClassLoader())
                    .iterator();
            return finders.hasNext() ? finders.next().find() : null;
        } catch (ServiceConfigurationError | LinkageError broken) {
            log.warn("Cannot load the Bluetooth driver on the class path: {}", broken.toString());
            return null;
        }
    }
}
