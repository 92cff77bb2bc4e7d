package io.ibid;

import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.device.AppMetadata;
import io.ibid.runtime.device.Device;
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
    private final Device device;

    DittoSmallPeerInfo(OpenDatabase database) {
        this.database = database;
        this.device = database.engine().device();
    }

    /** Returns whether this device reports to servers; true by default. */
    public boolean isEnabled() {
        return device.report().isEnabled();
    }

    /** Enables or disables reporting within a second. Servers keep what was already reported. */
    public void setEnabled(boolean enabled) {
        Closed.require(database);
        device.setReportEnabled(enabled);
    }

    /** Returns the sync scope; {@code BigPeerOnly} by default. */
    public DittoSmallPeerInfoSyncScope getSyncScope() {
        return device.report().isLocalOnly()
                ? DittoSmallPeerInfoSyncScope.LocalPeerOnly
                : DittoSmallPeerInfoSyncScope.BigPeerOnly;
    }

    /** Sets the sync scope. With {@code LocalPeerOnly} nothing is reported. */
    public void setSyncScope(DittoSmallPeerInfoSyncScope scope) {
        Closed.require(database);
        device.setReportLocalOnly(Objects.requireNonNull(scope, "scope") == DittoSmallPeerInfoSyncScope.LocalPeerOnly);
    }

    /** Returns the metadata, which persists across launches. Unmodifiable. */
    public Map<String, Object> getMetadata() {
        @SuppressWarnings({"unchecked", "rawtypes"}) // JSON's null is a value of the map, as Ditto's API has it
        Map<String, Object> map =
                (Map) Metadata.received(device.report().metadata()).toMap();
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
        setMetadataJsonString(
                Metadata.convert(object, AppMetadata.SMALL_PEER_INFO).toJsonString());
    }

    /** Returns {@link #getMetadata} as JSON. */
    public String getMetadataJsonString() {
        return device.report().metadata();
    }

    /** Like {@link #setMetadata}, for a JSON string. */
    public void setMetadataJsonString(String json) throws DittoException {
        Objects.requireNonNull(json, "json");
        Closed.requireDeclared(database);
        try {
            database.localState().await(done -> device.setReportMetadata(json, done));
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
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
        return "DittoSmallPeerInfo[isEnabled=" + isEnabled() + ", syncScope=" + getSyncScope() + ", metadata="
                + device.report().metadata() + "]";
    }
}
