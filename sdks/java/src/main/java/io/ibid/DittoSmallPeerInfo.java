package io.ibid;

import static io.ibid.runtime.threshold.SdkThreshold.APP_SMALL_PEER_INFO_BYTES;

import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.serialization.DittoJsonSerializable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The information that this peer reports to servers about itself. A server stores it as one document in the collection
 * {@code __small_peer_info}, with the peer key as its id. The document has the device's name, version, disk usage,
 * subscriptions and this metadata. While there is a link to a server, it is sent after each change and every
 * {@code small_peer_info_publish_interval_secs}. Thread-safe.
 */
public final class DittoSmallPeerInfo {

    private final OpenDatabase database;
    private final Path file;
    private volatile boolean enabled = true;
    private volatile DittoSmallPeerInfoSyncScope scope = DittoSmallPeerInfoSyncScope.BigPeerOnly;
    private volatile DittoJsonSerializable.ObjectValue metadata;

    DittoSmallPeerInfo(OpenDatabase database) {
        this.database = database;
        this.file = database.directory().resolve("ditto_system_info").resolve("small_peer_info.json");
        this.metadata = MainThread.callOff(() -> read(file, database.cipher()));
        publish();
    }

    private void publish() {
        database.mesh()
                .tellServers(enabled && scope == DittoSmallPeerInfoSyncScope.BigPeerOnly, metadata.toJsonString());
    }

    private static DittoJsonSerializable.ObjectValue read(Path file, DataCipher cipher) {
        if (Files.exists(file)) {
            try {
                return Metadata.parse(
                        new String(SealedFile.readWhole(cipher, file), StandardCharsets.UTF_8), "small peer info");
            } catch (IOException | DittoException e) {
                SdkLog.LOG.warn("Cannot read {}; the small peer info metadata starts empty: {}", file, e.getMessage());
            }
        }
        return DittoJsonSerializable.of(Map.of());
    }

    /** Returns whether this device reports to servers; true by default. */
    public boolean isEnabled() {
        return enabled;
    }

    /** Enables or disables reporting within a second. Servers keep what was already reported. */
    public void setEnabled(boolean enabled) {
        Closed.require(database);
        this.enabled = enabled;
        publish();
    }

    /** Returns the sync scope; {@code BigPeerOnly} by default. */
    public DittoSmallPeerInfoSyncScope getSyncScope() {
        return scope;
    }

    /** Sets the sync scope. With {@code LocalPeerOnly} nothing is reported. */
    public void setSyncScope(DittoSmallPeerInfoSyncScope scope) {
        Closed.require(database);
        this.scope = Objects.requireNonNull(scope, "scope");
        publish();
    }

    /** Returns the metadata, which persists across launches. Unmodifiable. */
    public Map<String, Object> getMetadata() {
        @SuppressWarnings({"unchecked", "rawtypes"}) // JSON's null is a value of the map, as Ditto's API has it
        Map<String, Object> map = (Map) metadata.toMap();
        return map;
    }

    /**
     * Replaces the metadata.
     *
     * @throws DittoException.PresenceException {@code presence/metadata-invalid} if it cannot be converted to JSON, or
     *     {@code presence/metadata-too-large} beyond 128 KiB of JSON
     * @throws DittoException.IoException {@code io/operation-failed} if it cannot be saved
     */
    public void setMetadata(Map<String, ?> object) throws DittoException {
        Objects.requireNonNull(object, "metadata");
        try {
            set(DittoJsonSerializable.of(object));
        } catch (IllegalArgumentException e) {
            throw new DittoException.PresenceException(
                    "presence/metadata-invalid",
                    "The small peer info cannot be converted to JSON: " + e.getMessage(),
                    e);
        }
    }

    /** Returns {@link #getMetadata} as JSON. */
    public String getMetadataJsonString() {
        return metadata.toJsonString();
    }

    /** Like {@link #setMetadata}, for a JSON string. */
    public void setMetadataJsonString(String json) throws DittoException {
        set(Metadata.parse(json, "small peer info"));
    }

    private void set(DittoJsonSerializable.ObjectValue object) {
        MainThread.runOff(() -> store(object));
    }

    private synchronized void store(DittoJsonSerializable.ObjectValue object) throws DittoException {
        byte[] json = object.toJsonString().getBytes(StandardCharsets.UTF_8);
        if (APP_SMALL_PEER_INFO_BYTES.isExceededBy(json.length)) {
            throw new DittoException.PresenceException(
                    "presence/metadata-too-large",
                    "The small peer info of " + json.length + " bytes exceeds the limit of "
                            + APP_SMALL_PEER_INFO_BYTES.value() + " bytes",
                    null);
        }
        Closed.requireDeclared(database);
        try {
            Path folder = Objects.requireNonNull(file.getParent());
            DurableDirectory.create(folder);
            SealedFile.writeWhole(database.cipher(), file, json);
        } catch (IOException e) {
            throw new DittoException.IoException(
                    "io/operation-failed", file + " cannot be written: " + e.getMessage(), e);
        }
        metadata = object;
        publish();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoSmallPeerInfo that && database == that.database;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(database);
    }

    @Override
    public String toString() {
        return "DittoSmallPeerInfo[isEnabled=" + enabled + ", syncScope=" + scope + ", metadata=" + metadata + "]";
    }
}
