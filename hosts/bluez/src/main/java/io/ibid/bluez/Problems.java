package io.ibid.bluez;

import io.ibid.transports.DittoRadio.Problem;
import io.ibid.transports.DittoRadio.Problem.Kind;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The messages for problems that stop the radio. {@link DaemonSettings} has those that only degrade it. */
final class Problems {
    private Problems() {}

    static Problem notLinux(String system) {
        return new Problem(
                Kind.NO_ADAPTER,
                "Ibid has no Bluetooth driver for " + system + ".",
                "Sync over the LAN, or use Linux or Android.");
    }

    static Problem noAdapter(@Nullable String name) {
        return name == null
                ? new Problem(Kind.NO_ADAPTER, "This machine has no Bluetooth LE adapter.", "Plug one in.")
                : new Problem(
                        Kind.NO_ADAPTER,
                        "This machine has no Bluetooth LE adapter " + name + ".",
                        "Plug it in, or choose one of those in /sys/class/bluetooth.");
    }

    static Problem noBus(String address, IOException cause) {
        return new Problem(
                Kind.NO_ADAPTER,
                "The system's D-Bus at " + address + " cannot be reached: " + cause.getMessage() + ".",
                "Start D-Bus, or mount /run/dbus and /etc/machine-id into the container.");
    }

    static Problem noDaemon() {
        return new Problem(
                Kind.NO_ADAPTER,
                "BlueZ's bluetoothd is not running.",
                "Install BlueZ, and run `systemctl start bluetooth`.");
    }

    static Problem switchedOff(String adapterPath) {
        return new Problem(
                Kind.SWITCHED_OFF,
                "The Bluetooth adapter " + Daemon.nameOf(adapterPath) + " is switched off.",
                "Run `rfkill unblock bluetooth` and `bluetoothctl power on`.");
    }

    /** @param ifDenied the kind of the problem if a permission is missing */
    static Problem refused(String action, Kind ifDenied, Exception cause) {
        if (cause instanceof Bus.ErrorReply reply && (reply.is("AccessDenied") || reply.is("NotAuthorized"))) {
            return new Problem(
                    ifDenied,
                    "The policy of D-Bus does not let the user " + System.getProperty("user.name") + " " + action + ".",
                    "Add the user to the group bluetooth and log in again, or allow org.bluez in /etc/dbus-1/system.d.");
        }
        return new Problem(
                Kind.UNAVAILABLE,
                "BlueZ has failed to " + action + ": " + cause.getMessage() + ".",
                "Ibid retries; if the problem stays, see `journalctl -u bluetooth`.");
    }
}
