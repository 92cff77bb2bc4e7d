package io.ibid.peer.runtime;

import io.ibid.core.mesh.PeerDescription;
import io.ibid.peer.platform.Host;
import io.ibid.runtime.device.DeviceName;
import io.ibid.runtime.version.Release;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Describes the machine of this process to other peers. */
public final class Device {

    private Device() {}

    /**
     * Returns the description of a peer in this process.
     *
     * @param metadata a JSON object
     */
    public static PeerDescription described(String deviceName, String metadata) {
        return new PeerDescription(deviceName, operatingSystem(), Release.VERSION, metadata);
    }

    public static String operatingSystem() {
        return Host.current().operatingSystem();
    }

    /** Returns the machine's name, from the platform, the environment or the operating system. */
    public static String name() {
        String given = Host.current().deviceName();
        if (given != null) {
            return DeviceName.shortened(given);
        }
        for (String variable : new String[] {"HOSTNAME", "COMPUTERNAME"}) {
            String name = System.getenv(variable);
            if (name != null && !name.isBlank()) {
                return DeviceName.shortened(name);
            }
        }
        return DeviceName.shortened(systemName(Path.of("/etc/hostname")));
    }

    /**
     * Returns the content of the file. Without that file, as on macOS, returns the output of {@code uname -n}.
     * {@code InetAddress.getLocalHost} would look the name up, which takes seconds without a network.
     */
    static String systemName(Path hostnameFile) {
        try {
            String name =
                    Files.exists(hostnameFile) ? Files.readString(hostnameFile).strip() : "";
            if (name.isEmpty()) {
                Process uname = new ProcessBuilder("uname", "-n")
                        .redirectError(new File("/dev/null"))
                        .start();
                try (InputStream out = uname.getInputStream()) {
                    name = new String(out.readAllBytes(), StandardCharsets.UTF_8)
                            .strip()
                            .replaceFirst("\\.local$", "");
                }
            }
            return name.isEmpty() ? operatingSystem() : name;
        } catch (IOException notUnix) {
            return operatingSystem();
        }
    }
}
