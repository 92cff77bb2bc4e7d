package io.ibid.runtime.diagnosis;

import io.ibid.core.auth.SetLimit;
import io.ibid.core.crdt.ManyWriters;
import java.util.Locale;

/**
 * Why a peer does not sync, and what to do about it. Findings are listed in this order. The codes are public:
 * docs/reference/diagnosis.md lists them.
 */
public enum Cause {
    STORAGE_FAILED(
            "If the disk is full, free some space; writes and sync then resume by themselves. If the disk is damaged, or files were removed or moved, repair that and restart the peer."),
    STORE_DAMAGED(
            "Stop this peer, and run ibid check --salvage --data FOLDER on its folder, or restore the folder from a backup."),
    SYNC_STOPPED("Start sync, in the SDK with sync.start()."),
    NO_TRANSPORT(
            "Turn on discovery with --lan or --bluetooth, or name a peer or a server with --connect; in the SDK, use DittoTransportConfig."),
    WRONG_CLOCK("Correct the clock that is wrong."),
    LOGINS_HELD(
            "On the server, repeat the revocations and removals that the restore has lost, and then run ibid hold release."),
    DESTINATIONS_HELD("If this server replaces the one that it was restored from, run ibid hold release."),
    PROVIDER_FAILING("Repair the provider, or the server's way to it. Devices then log in by themselves."),
    LOGIN_EXPIRED("Let the device log in again. To stay offline for longer, it needs a login with a longer lifetime."),
    LOGIN_REVOKED(
            "Nothing, if the revocation was meant. Otherwise let the user log in with a new token; a device that was revoked by its peer key needs a new folder."),
    LOGIN_REJECTED(
            "Check the provider and the token with which the device logs in (auth.login, --login, --dev-token)."),
    NO_CREDENTIAL("Give all peers the same key from ibid keygen with --shared-key, or let them log in at a server."),
    OTHER_KEY("Start all peers with the same --shared-key, or let all log in at the same server and database."),
    OTHER_DATABASE(
            "Use the same database id everywhere: give DittoConfig the id that the commands get with --database."),
    OTHER_SYNC_GROUP("Give the peers that should sync the same sync group (--sync-group)."),
    COPIED_DEVICE("Delete ditto_auth in the copied folder, so that the copy gets a device key of its own."),
    UNTRUSTED_SERVER(
            "Give the server a trusted certificate for the name in the URL, or trust its CA with --ca FILE or in DittoConfig."),
    SERVER_UNREACHABLE("Check the URL, that the server is running, and that no firewall blocks its port."),
    PORT_BLOCKED(
            "Check that the remote peer is running and listens on this port, and that no firewall blocks the port."),
    WRONG_ADDRESS(
            "Give --connect or DittoConfig the URL of a server's HTTP port. The address of a peer is HOST:PORT of its --listen."),
    INCOMPATIBLE_PEER("Upgrade the older of the two peers."),
    CONNECTION_DENIED("Let the connection request handler allow this peer, if it should have access."),
    AT_CAPACITY(
            "Raise mesh_chooser_max_wlan_connections (for Bluetooth, mesh_chooser_max_active_ble_clients), or connect the peer by a configured address, which does not count."),
    CONNECTION_FAILED("The logs of both peers have the details."),
    DISCOVERY_FAILED(
            "Connect the device to a network that IBID_LAN_INTERFACES allows, and free the port of tcp_server_bind_mdns_server_port."),
    MULTICAST_BLOCKED("Allow UDP port 5353 in the firewall, or list the other peers in transports_discovered_peers."),
    NO_PEER_FOUND(
            "Start another peer on this network. If one is running, allow multicast (UDP port 5353) in the access point and the"
                    + " firewalls, or list the other peers in transports_discovered_peers."),
    NO_RADIO_DRIVER(
            "On Linux, add io.ibid:ibid-bluez and do not set IBID_BLUETOOTH_ADAPTER to none. On Android, add io.ibid:ibid-android."
                    + " Other systems need a driver of your own, passed to sync.setRadio."),
    NO_RADIO_ADAPTER("Plug in an adapter, or disable this transport."),
    RADIO_OFF("Switch the radio on."),
    RADIO_NOT_PERMITTED("Grant the app the permissions to scan, advertise and connect."),
    RADIO_UNAVAILABLE("The radio retries by itself. If this lasts, switch it off and on."),
    RADIO_LINK_FAILED(
            "Move the devices closer together, and disconnect other accessories from both: an adapter holds only a few links."),
    OUT_OF_RANGE(
            "Move closer to another peer, and check that it syncs with its radio on. The two then connect by themselves."),
    ONLY_STRANGERS(
            "Give the peers that should sync the same --shared-key or server, the same --database and the same --sync-group."),
    RADIO_UNSTABLE("Change the setting of the system that cuts links."),
    RADIO_TRACKABLE("Change the setting of the system that reveals the device."),
    CONNECTING("Ask again in a few seconds."),
    SUBSCRIPTION_REFUSED("Correct the subscription as the message says, and register it again."),
    NO_SUBSCRIPTION(
            "Subscribe to the documents that the peer needs, with --subscribe \"SELECT * FROM collection\" or sync.registerSubscription."),
    NARROW_RELAY("Subscribe the relay to the whole collection, or connect the two ends directly."),
    RELAY_NOT_PERMITTED(
            "Connect the two ends directly, by a configured address or by discovery, or give the devices of each shop a sync group of their own."),
    SYNC_SCOPE(
            "If the collection should sync, remove it from user_collection_sync_scopes on the peer that withholds it."),
    CELL_LEAK(
            "Give the collection the scope SmallPeersOnly in user_collection_sync_scopes, on every server of the cell. Then remove its copies at the centre with EVICT, not DELETE. If it should reach the centre, give it the scope AllPeers."),
    NO_CENTRE(
            "Start every server of the cell with --connect and --subscribe. If it is no longer a cell, replace its SmallPeersOnly scopes by AllPeers."),
    RIGHTS_OUTDATED("Connect this device to the server itself. A neighbour cannot bring it new rights."),
    PERMISSION_DENIED("Grant the permission at the identity provider, and let the device log in again."),
    NO_MEMBERSHIP(
            "If the user should have access, add the membership; that needs no new login. ibid permissions USER shows the rules and sets."),
    SET_FAILING(
            "Correct the set's query at the login provider, and let the user log in again. If the store is damaged, repair that."),
    SET_TRUNCATED(SetLimit.SERVER.remedy()),
    SET_EXCEEDS_CREDENTIAL(SetLimit.CREDENTIAL.remedy()),
    SET_VALUES_SKIPPED(SetLimit.SKIPPED.remedy()),
    MISSING_INDEX("Create the index."),
    RETURN_SCANS(
            "Put the tenant into the id, such as _id.shop, and index that field. Compare it with = or IN in the read rules, or in every subscription to the collection."),
    UNDELIVERED_WORK(
            "Its author must be logged in and have the permission to write it. Otherwise give it up with DELETE FROM system:undelivered."),
    REFUSED_WORK("Read it with ibid refused list, and accept or dismiss it. It expires after 30 days."),
    STRANDED_WORK(
            "Let its author log in on that device, with the permission to write it. Do not reset the device, which may have the only copy."),
    CONNECTOR_HALTED("Run ibid connectors show for the cause, and then ibid connectors resync."),
    CONNECTOR_FAILING("Run ibid connectors show for the cause."),
    CONNECTOR_BEHIND("Look for locks and large transactions in PostgreSQL."),
    TABLE_MISSING("If a table is gone for good, remove it with ibid connectors update."),
    COLUMN_HELD_BACK("Run ibid connectors show, and then allow or omit the column with ibid connectors update."),
    SECRET_SYNCS("Run ibid connectors show, and then allow or omit the column with ibid connectors update."),
    WRITES_WAITING("Run ibid connectors show for the cause and its remedy."),
    KEY_IN_SEQUENCE("Let devices choose random keys above the range of the sequence."),
    WAL_RETAINED("Let the connector catch up, resync it, or delete it."),
    OBJECT_STORE(
            "Start every server of the cluster with an --object-store that it can reach. Devices keep large attachments until then, and deliver them by themselves."),
    ATTACHMENTS_MISSING(
            "Connect the devices that created them. system:missing_attachments lists them with their documents; remove the tokens of those that are lost."),
    NO_ARCHIVE("Start the server with --archive, on another disk or in S3."),
    ARCHIVE_BEHIND("Make the archive writable, and fast enough. It then catches up by itself."),
    ARCHIVE_DAMAGED(
            "The server writes a new base by itself. Run ibid check --archive to see which times are lost, and find out what has changed the object. If you have a copy of it, put that back and restart the server. Otherwise this finding ends when those times expire."),
    ARCHIVE_FORKED(
            "Stop the other server, and look at its changes with ibid restore --archive and --branch ID. Then start this server with --archive-abandon ID."),
    ARCHIVE_EXPIRY_FAILING("Let the server list and delete the archive's objects. It tries again within an hour."),
    ARCHIVE_UNVERIFIED("Let the server list and read the archive's objects, and run ibid check --archive."),
    ARCHIVE_STORE("Change the bucket as the message says."),
    MANY_WRITERS(ManyWriters.REMEDY),
    DOCUMENTS_SET_ASIDE("system:sync_degradations lists the documents, each with its remedy."),
    DATA_LOST("Read system:losses, enter lost work again, and then dismiss the rows with DELETE FROM system:losses.");

    private final String remedy;

    Cause(String remedy) {
        this.remedy = remedy;
    }

    /** Returns the value of the field {@code cause} in {@code system:sync_diagnosis}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    String remedy() {
        return remedy;
    }
}
