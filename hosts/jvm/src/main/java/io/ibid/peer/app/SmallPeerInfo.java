package io.ibid.peer.app;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.device.AppMetadata;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.slf4j.Logger;

/** The application's part of this device's report to servers. The metadata is kept in a file. Thread-safe. */
public final class SmallPeerInfo {
    private static final Logger LOG = Logs.of("io.ibid.sdk");

    private final OpenDatabase database;
    private final Path file;

    /** Orders the writes of the file. The other setters do not wait for the disk. */
    private final Object fileLock = new Object();

    private volatile boolean isEnabled = true;
    private volatile boolean isLocalOnly;
    private volatile String metadata;

    /** Reads the file, and so blocks. */
    public SmallPeerInfo(OpenDatabase database) {
        this.database = database;
        this.file = database.directory().resolve("ditto_system_info").resolve("small_peer_info.json");
        this.metadata = read();
        publish();
    }

    private String read() {
        if (Files.exists(file)) {
            try {
                String json = new String(SealedFile.readWhole(database.cipher(), file), StandardCharsets.UTF_8);
                return Json.write(AppMetadata.SMALL_PEER_INFO.parse(json));
            } catch (IOException | IbidException e) {
                LOG.warn("Cannot read {}; the small peer info metadata starts empty: {}", file, e.getMessage());
            }
        }
        return "{}";
    }

    private synchronized void publish() {
        database.mesh().tellServers(isEnabled && !isLocalOnly, metadata);
    }

    public boolean isEnabled() {
        return isEnabled;
    }

    public void setEnabled(boolean enabled) {
        isEnabled = enabled;
        publish();
    }

    /** Returns whether the sync scope is {@code LocalPeerOnly}, with which nothing is reported. */
    public boolean isLocalOnly() {
        return isLocalOnly;
    }

    public void setLocalOnly(boolean localOnly) {
        isLocalOnly = localOnly;
        publish();
    }

    /** Returns a JSON object. */
    public String metadata() {
        return metadata;
    }

    /**
     * Replaces the metadata with a JSON object, and returns once that is durable.
     *
     * @throws IbidException {@code presence/metadata-too-large} or {@code io/operation-failed}
     */
    public void setMetadata(String json) {
        AppMetadata.SMALL_PEER_INFO.checkSize(json);
        synchronized (fileLock) {
            try {
                DurableDirectory.create(Objects.requireNonNull(file.getParent()));
                SealedFile.writeWhole(database.cipher(), file, json.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw new IbidException(
                        ErrorCode.IO_OPERATION_FAILED, file + " cannot be written: " + e.getMessage(), e);
            }
            metadata = json;
        }
        publish();
    }
}
