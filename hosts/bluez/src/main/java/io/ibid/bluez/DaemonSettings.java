package io.ibid.bluez;

import io.ibid.transports.DittoRadio.Problem;
import io.ibid.transports.DittoRadio.Problem.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings of bluetoothd that cut links or identify the device. D-Bus does not show them, so they come from the
 * daemon's command line and configuration file. Settings that this process cannot read, as in a container, are not
 * reported.
 */
final class DaemonSettings {
    /** These read protected characteristics of every connected phone, which then asks its user to pair. */
    private static final List<String> PAIRING_PLUGINS =
            List.of("asha", "bap", "bass", "battery", "ccp", "csip", "mcp", "micp", "midi", "tmap", "vcp");

    private final Machine machine;
    private final List<String> commandLine;
    private final List<Problem> problems = new ArrayList<>();
    private final List<Problem> problemsWithoutSockets = new ArrayList<>();

    DaemonSettings(Machine machine, String processId) {
        this.machine = machine;
        String line = Objects.requireNonNullElse(machine.read("/proc/" + processId + "/cmdline"), "");
        boolean isVisible = line.contains("bluetoothd");
        this.commandLine = isVisible ? List.of(line.split("\0")) : List.of();
        String file = option("-f", "--configfile", "/etc/bluetooth/main.conf");
        String text = machine.read(file.startsWith("/") ? file : "/proc/" + processId + "/cwd/" + file);
        if (isVisible) {
            checkPlugins();
        }
        if (isVisible || text != null) {
            checkFile(file, generalSection(Objects.requireNonNullElse(text, "")));
        }
    }

    /**
     * @param alias the name that the adapter shows to other devices
     * @param canChooseLe see {@link Connector#canChooseLe}
     */
    List<Problem> problems(String adapter, String alias, boolean canChooseLe) {
        List<Problem> all = new ArrayList<>(problems);
        if (!canChooseLe) {
            all.addAll(problemsWithoutSockets);
        }
        String host = Objects.requireNonNullElse(machine.read("/proc/sys/kernel/hostname"), "");
        if (!stem(host).isEmpty() && stem(alias).equals(stem(host))) {
            all.add(new Problem(
                    Kind.TRACKABLE,
                    "The adapter " + adapter + " has the host's name, \"" + alias
                            + "\", which anybody who connects can read.",
                    "Give it a common name with `bluetoothctl system-alias Linux`."));
        }
        return all;
    }

    /** BlueZ calls the second adapter of anns-laptop.local "Ann's Laptop #2". */
    private static String stem(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[.#].*|[^a-z0-9]", "");
    }

    private void checkPlugins() {
        List<String> allowed = PAIRING_PLUGINS.stream()
                .filter(plugin -> matches(option("-p", "--plugin", "*"), plugin)
                        && !matches(option("-P", "--noplugin", ""), plugin))
                .toList();
        if (!allowed.isEmpty()) {
            problems.add(new Problem(
                    Kind.UNSTABLE_LINKS,
                    "BlueZ may load audio, battery and MIDI plugins (" + String.join(", ", allowed)
                            + "), which make a phone demand pairing.",
                    "Start bluetoothd with `-P " + String.join(",", PAIRING_PLUGINS) + "`."));
        }
    }

    private void checkFile(String file, Map<String, String> general) {
        String where = " under [General] in " + file + ", and restart bluetoothd.";
        String timeout = general.getOrDefault("TemporaryTimeout", "30");
        if (!timeout.equals("0")) {
            problems.add(new Problem(
                    Kind.UNSTABLE_LINKS,
                    "BlueZ's TemporaryTimeout cuts a link " + timeout + " s after a scan has heard the neighbour.",
                    "Set `TemporaryTimeout = 0`" + where));
        }
        if (Set.of("false", "0").contains(general.getOrDefault("ReverseServiceDiscovery", "true"))) {
            problems.add(new Problem(
                    Kind.UNSTABLE_LINKS,
                    "BlueZ's ReverseServiceDiscovery is off, so it may not read the services of a paired device, or of"
                            + " one with a permanent address.",
                    "Set `ReverseServiceDiscovery = true`" + where));
        }
        String mode = general.getOrDefault("ControllerMode", "dual");
        if (!mode.equals("le")) {
            problemsWithoutSockets.add(new Problem(
                    Kind.UNSTABLE_LINKS,
                    "This process cannot open Bluetooth sockets, and BlueZ's ControllerMode is " + mode
                            + ". So BlueZ may dial a paired device, or one with a permanent address, by classic"
                            + " Bluetooth, where Ibid does not listen.",
                    "Allow the process AF_BLUETOOTH sockets in the host's network, or set `ControllerMode = le`"
                            + where));
        }
        // The limited modes show the permanent address in a discoverable advertisement.
        String privacy = general.getOrDefault("Privacy", "off");
        if (!Set.of("device", "network", "on").contains(privacy)) {
            problems.add(new Problem(
                    Kind.TRACKABLE,
                    "BlueZ's Privacy is " + privacy + ", so the adapter advertises its permanent address.",
                    "Set `Privacy = device`" + where));
        }
    }

    private String option(String shortName, String longName, String absent) {
        String value = absent;
        for (int i = 1; i < commandLine.size(); i++) {
            String previous = commandLine.get(i - 1);
            if (previous.equals(longName) || previous.matches("-[nEC]*" + shortName.substring(1))) {
                value = commandLine.get(i);
            } else if (commandLine.get(i).startsWith(longName + "=")) {
                value = commandLine.get(i).substring(longName.length() + 1);
            }
        }
        return value;
    }

    private static boolean matches(String globs, String plugin) {
        return Stream.of(globs.split("[, ]"))
                .anyMatch(glob -> plugin.matches(
                        Pattern.quote(glob).replace("*", "\\E.*\\Q").replace("?", "\\E.\\Q")));
    }

    private static Map<String, String> generalSection(String text) {
        Map<String, String> values = new HashMap<>();
        String section = "";
        for (String line : text.split("\n")) {
            String[] pair = line.strip().split("\\s*=\\s*", 2);
            if (pair[0].startsWith("[")) {
                section = pair[0];
            } else if (section.equals("[General]") && pair.length == 2) {
                values.put(pair[0], pair[1]);
            }
        }
        return values;
    }
}
