package io.ibid.bluez;

import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The program inside the virtual machine. It runs the controllers, D-Bus and bluetoothd, and then the scenarios that
 * its arguments name.
 */
final class Guest {
    static final Logger log = LoggerFactory.getLogger(Guest.class);

    static final int ADAPTERS = 4;

    /** Polling is costly in an emulated processor. */
    static final Wait WAIT = Wait.explained(() -> "").everyMs(500);

    private static final Path BUS_SOCKET = Path.of("/run/dbus/system_bus_socket");

    final Air air = new Air();

    private Process bus;
    private Process daemon;

    public static void main(String[] scenarios) throws Exception {
        Guest guest = new Guest();
        guest.start();
        for (String name : scenarios) {
            try {
                Scenario.valueOf(name).run(guest);
                guest.awaitIdle();
                log.info("passed {}", name);
            } catch (Exception | AssertionError failed) {
                log.error("The scenario has failed", failed);
                log.info("failed {}", name);
                guest.air.cut(link -> true);
            }
            guest.air.setRange((lower, higher) -> true);
        }
        System.exit(0);
    }

    private void start() throws Exception {
        for (int i = 0; i < ADAPTERS; i++) {
            plugIn(i);
            Command.of("hciconfig", "hci" + i, "down")
                    .output(); // bluetoothd sets Privacy only on an adapter that is off
        }
        startBus();
        startDaemon();
    }

    /** Returns when the kernel has set the controller up. */
    void plugIn(int adapter) throws IOException {
        air.plugIn();
        WAIT.untilValue(Command.of("hciconfig", "hci" + adapter, "up")::run, result -> result.code() == 0);
    }

    /** Closed radios leave neither a link nor a thread. */
    private void awaitIdle() {
        WAIT.untilValue(air::linkCount, count -> count == 0);
        WAIT.untilValue(
                () -> Thread.getAllStackTraces().keySet().stream()
                        .map(Thread::getName)
                        .filter(name -> name.startsWith("ibid-bluez") || name.startsWith("DBus"))
                        .toList(),
                List::isEmpty);
    }

    void startBus() throws IOException {
        writePolicy("");
        Files.deleteIfExists(BUS_SOCKET);
        bus = launch("dbus-daemon", "--config-file=/tmp/bus.conf", "--nofork", "--nopidfile");
        WAIT.untilTrue(() -> Files.exists(BUS_SOCKET));
    }

    void stopBus() throws InterruptedException {
        bus.destroyForcibly().waitFor();
        killDaemon();
    }

    void setPolicy(String rules) throws Exception {
        writePolicy(rules);
        Command.of("kill", "-HUP", bus.pid()).output();
    }

    private static void writePolicy(String rules) throws IOException {
        Files.writeString(
                Path.of("/tmp/bus.conf"),
                "<busconfig><include>/usr/share/dbus-1/system.conf</include><policy context='mandatory'>" + rules
                        + "</policy></busconfig>");
    }

    /** With the settings that the guide recommends. */
    void startDaemon() throws IOException {
        Files.writeString(
                Path.of("/tmp/main.conf"),
                "[General]\nPrivacy = device\nTemporaryTimeout = 0\nControllerMode = le\n[Policy]\nAutoEnable = true\n");
        daemon = launch(
                "bluetoothd",
                "-n",
                "-P",
                "asha,bap,bass,battery,ccp,csip,mcp,micp,midi,tmap,vcp",
                "-f",
                "/tmp/main.conf");
    }

    void startDaemonAsInstalled() throws IOException {
        daemon = launch("bluetoothd", "-n");
    }

    void stopDaemon() throws InterruptedException {
        daemon.destroy();
        daemon.waitFor();
    }

    void killDaemon() throws InterruptedException {
        daemon.destroyForcibly().waitFor();
    }

    private static Process launch(Object... words) throws IOException {
        return Command.of(words).outputTo(Path.of("/shared", words[0] + ".log")).start();
    }

    void setPowered(int adapter, boolean isOn) {
        set(adapter, "Powered", "boolean:" + isOn);
    }

    void set(int adapter, String property, String value) {
        log.info("Setting {} of hci{} to {}", property, adapter, value);
        Command set = Command.of(
                        "dbus-send", "--system", "--print-reply", "--dest=org.bluez", "/org/bluez/hci" + adapter)
                .arguments(
                        "org.freedesktop.DBus.Properties.Set",
                        "string:" + Daemon.ADAPTER,
                        "string:" + property,
                        "variant:" + value);
        WAIT.untilValue(set::run, result -> result.code() == 0);
    }

    static BluezDriver driver(int adapter) {
        return new BluezDriver("hci" + adapter);
    }
}
