package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.core.platform.AboveApi26;
import io.ibid.core.platform.Hex;
import io.ibid.core.value.Sha256;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.Uninterruptibly;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Distinguishes this machine from one with a clone of its disk. Thread-safe. */
final class MachineFingerprint {
    static final String INTERFACES = "/sys/class/net";

    private static final String PERMANENT_ADDRESS = "0";
    private static final long COMMAND_TIMEOUT_S = 2;

    /** Empty until an id has been found. */
    private static volatile String known = "";

    private MachineFingerprint() {}

    /** Returns a hash of the machine's id, which itself is confidential. The result is empty if there is no id. */
    static String get() {
        String id = known.isEmpty() ? readId() : "";
        if (!id.isEmpty()) {
            known = hash(id);
        }
        return known;
    }

    private static String hash(String id) {
        byte[] hash = Sha256.digest().digest(("ibid machine " + id).getBytes(StandardCharsets.UTF_8));
        return Hex.format(Arrays.copyOf(hash, 8));
    }

    /**
     * Returns sorted hashes of the permanent addresses of the built-in network cards, which a clone of a virtual machine
     * cannot share with its original. A container has only virtual interfaces, whose addresses change at each start.
     *
     * @param interfaces {@link #INTERFACES}, which only Linux has
     */
    static List<String> networkCards(Path interfaces) {
        List<String> cards = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(interfaces)) {
            for (Path each : all) {
                Path device = each.resolve("device");
                boolean isBuiltIn =
                        Files.exists(device) && !device.toRealPath().toString().contains("/usb");
                if (isBuiltIn
                        && Files.readString(each.resolve("addr_assign_type"))
                                .strip()
                                .equals(PERMANENT_ADDRESS)) {
                    cards.add(hash(Files.readString(each.resolve("address")).strip()));
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            Logs.of(MachineFingerprint.class).debug("The network cards are unknown: {}", e.toString());
            return List.of();
        }
        Collections.sort(cards);
        return cards;
    }

    private static String readId() {
        try {
            return switch (Host.current().operatingSystem()) {
                case "Windows" -> windowsId();
                case "macOS" -> macId();
                default -> unixId();
            };
        } catch (IOException e) {
            Logs.of(MachineFingerprint.class)
                    .warn("Cannot read the machine's id, so a cloned disk is detected only by sync: {}", e.toString());
            return "";
        }
    }

    private static String unixId() throws IOException {
        for (Path file : List.of(Path.of("/etc/machine-id"), Path.of("/var/lib/dbus/machine-id"))) {
            String id = Files.isReadable(file) ? Files.readString(file).strip() : "";
            if (!id.isEmpty()) {
                return id;
            }
        }
        return "";
    }

    /**
     * Returns the computer's name and the serial number of its system volume. The registry's {@code MachineGuid} would
     * serve less well: a clone that is merely renamed keeps it, and a kiosk's policy may forbid {@code reg.exe}.
     */
    @AboveApi26("only Windows runs it")
    private static String windowsId() throws IOException {
        String name = System.getenv("COMPUTERNAME");
        String system = System.getenv("SystemRoot");
        if (name == null || system == null) {
            return "";
        }
        return name.toUpperCase(Locale.ROOT) + " "
                + Files.getFileStore(Path.of(system)).getAttribute("volume:vsn");
    }

    private static String macId() throws IOException {
        Process ioreg = new ProcessBuilder("/usr/sbin/ioreg", "-rd1", "-c", "IOPlatformExpertDevice").start();
        try (InputStream output = ioreg.getInputStream()) {
            // The description of one device fits into the pipe, so the command can end before it is read.
            if (!Uninterruptibly.get(() -> ioreg.waitFor(COMMAND_TIMEOUT_S, TimeUnit.SECONDS))) {
                throw new IOException("ioreg did not end within " + COMMAND_TIMEOUT_S + " s");
            }
            return platformUuid(new String(output.readAllBytes(), StandardCharsets.UTF_8));
        } finally {
            ioreg.destroy();
        }
    }

    /** Returns the hardware's UUID from the output of {@code ioreg}, or an empty string. */
    static String platformUuid(String description) {
        Matcher property = Pattern.compile("\"IOPlatformUUID\" = \"([^\"]+)\"").matcher(description);
        return property.find() ? property.group(1) : "";
    }
}
