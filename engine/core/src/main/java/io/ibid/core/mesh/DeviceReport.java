package io.ibid.core.mesh;

import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;

/**
 * A server's link to a device: the receiving end of a {@link ServerReport}. The link joins the graph with its first
 * frame. Loop only.
 */
final class DeviceReport implements SideChannel.Handler {
    private final Presence presence;
    private final ChannelLink link;
    private boolean hasReported;

    DeviceReport(Presence presence, ChannelLink link) {
        this.presence = presence;
        this.link = link;
    }

    @Override
    public void received(byte[] frame) {

        if (!hasReported) {
            hasReported = true;
            presence.addNeighbour(link);
        }
        for (PresenceMessage message : PresenceCodec.messages(frame, presence::isNews)) {
            if (message instanceof PresenceMessage.News(SignedRecord record)) {
                presence.verifier().add(link, record);
            }
        }
        presence.verifier().start();
    }

    @Override
    public void closed() {
        if (hasReported) {
            presence.removeNeighbour(link);
        }
    }
}
