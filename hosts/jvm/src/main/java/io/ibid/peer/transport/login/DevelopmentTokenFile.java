package io.ibid.peer.transport.login;

import io.ibid.core.env.Logs;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileErrors;
import io.ibid.peer.transport.stream.Loopback;
import io.ibid.runtime.link.ServerAddress;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;

/**
 * The default development token, in a file that only the user can read. A server or a small peer's listener
 * generates it, and the peers of this machine read it, so they connect without any option.
 */
public record DevelopmentTokenFile(Path file) {
    private static final Logger log = Logs.of(DevelopmentTokenFile.class);

    public static DevelopmentTokenFile ofThisProcess() {
        Map<String, String> environment = System.getenv();
        String named = environment.getOrDefault("IBID_USER_DIR", "");
        String home = environment.getOrDefault("HOME", "");
        Path folder = named.isEmpty()
                ? Path.of(home.isEmpty() ? System.getProperty("user.home") : home, ".ibid")
                : Path.of(named);
        return new DevelopmentTokenFile(folder.resolve("dev-token"));
    }

    /** Returns the token, which is absent until a server of this user has started. */
    public Optional<String> find() {
        try {
            return read();
        } catch (IOException e) {
            log.warn("Cannot read the development token {}: {}", file, FileErrors.reason(e));
            return Optional.empty();
        }
    }

    /** Returns the token for an address on this machine. It opens this user's own servers, so no other machine gets it. */
    public Optional<String> findFor(ServerAddress server) {
        try {
            return Loopback.hosts(server) ? find() : Optional.empty();
        } catch (UnknownHostException notYet) {
            return Optional.empty();
        }
    }

    /**
     * Returns the token for a server. If the file cannot be written, the token is one that nobody knows, so that the
     * server starts with its ports closed to devices.
     */
    public String provide() {
        String generated = UUID.randomUUID().toString();
        try {
            Optional<String> existing = read();
            return existing.isPresent() ? existing.get() : readOrWrite(this, generated);
        } catch (IOException e) {
            log.warn(
                    "No device can log in without --dev-token or a provider, because {} is unusable: {}",
                    file,
                    FileErrors.reason(e));
            return generated;
        }
    }

    /** Holds a lock, so that servers which start at the same moment agree on one token. */
    private static synchronized String readOrWrite(DevelopmentTokenFile token, String generated) throws IOException {
        Path file = token.file;
        // The JDK reports "?" for a user without a home. It is compared as text, because Windows rejects such a path.
        if (!file.isAbsolute() && file.getName(0).toString().equals("?")) {
            throw new IOException("this user has no home folder");
        }
        Files.createDirectories(file.toAbsolutePath().getParent());
        try (FileChannel lock = FileChannel.open(
                file.resolveSibling("dev-token.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock(); // until the channel closes
            Optional<String> existing = token.read();
            if (existing.isEmpty()) {
                DurableFile.write(file, (generated + "\n").getBytes(StandardCharsets.US_ASCII), /* secret= */ true);
            }
            return existing.orElse(generated);
        }
    }

    private Optional<String> read() throws IOException {
        return Files.exists(file)
                ? Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).trim())
                        .filter(token -> !token.isEmpty())
                : Optional.empty();
    }
}
