package io.ibid.core.mesh;

import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PeerRecord.Version;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A device's link to a server, on which the device reports the peers that reach the server through it. The server sends
 * nothing. Loop only.
 */
final class ServerReport implements SideChannel.Handler {
    private final Presence presence;

    private final RecordQueue queue;
    /**
     * The versions that the server has or will get. A peer that leaves is removed, because the server lets its record
     * expire.
     */
    private Map<PeerKey, Version> reported = new LinkedHashMap<>();

    ServerReport(Presence presence, ChannelLink link) {
        this.presence = presence;

        this.queue = new RecordQueue(link, presence::record);
    }

    /**
     * A peer that hides after it was reported stays in the report until it leaves. Otherwise the server would keep its
     * outdated links.
     */
    boolean mayReport(PeerRecord record) {
        return !record.isHiddenFromServers() || reported.containsKey(record.owner());
    }

    /**
     * Sends the records that have changed since the last call. A device that has had no neighbour in this session sends
     * nothing, so a fleet without a mesh costs its server nothing.
     *
     * @param records this device's own record, and those of the peers behind it
     */
    void update(List<SignedRecord> records, boolean hasNeighbours) {
        if (reported.isEmpty() && !hasNeighbours) {
            return;
        }
        Map<PeerKey, Version> before = reported;
        reported = new LinkedHashMap<>();
        for (SignedRecord signed : records) {
            PeerRecord record = signed.record();
            reported.put(record.owner(), record.version());
            if (!record.version().equals(before.remove(record.owner()))) {
                queue.add(record.owner());
            }
        }
        before.keySet().forEach(queue::remove);
        queue.flush();
    }

    @Override
    public void received(byte[] frame) {}

    @Override
    public void drained() {
        queue.drained();
    }

    @Override
    public void closed() {
        presence.disconnected(this);
    }
}
