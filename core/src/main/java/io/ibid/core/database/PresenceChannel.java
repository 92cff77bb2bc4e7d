package io.ibid.core.database;

import io.ibid.core.env.Channel;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.Neighbour;
import io.ibid.core.mesh.Presence;
import io.ibid.core.sync.session.SideChannel;
import java.nio.charset.StandardCharsets;

/** Lets peers tell each other on the links of sessions who is there. Loop only. */
record PresenceChannel(Presence presence) implements SideChannel {
    private static final int NUMBER = 1;

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public byte[] introduction() {
        return presence.metadata().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Channel begin(Line line) {
        return new ChannelTalk("presence", presence.connected(neighbour(line)));
    }

    private static Neighbour neighbour(Line line) {
        return new Neighbour() {
            @Override
            public PeerKey key() {
                return line.partner().peerKey();
            }

            @Override
            public boolean isServer() {
                return line.partner().isServer();
            }

            @Override
            public String transport() {
                return line.transport();
            }

            @Override
            public void send(byte[] frame) {
                line.send(frame);
            }
        };
    }
}
