/** Bluetooth LE on Linux. The module is open so that dbus-java and JNA can call it by reflection. */
open module ibid.bluez {
    requires transitive ibid.lite;
    requires com.sun.jna;
    requires ibid.core;
    requires org.freedesktop.dbus;
    requires org.slf4j;

    exports io.ibid.bluez;

    provides io.ibid.transports.DittoRadio.Driver with
            io.ibid.bluez.BluezDriver;
}
