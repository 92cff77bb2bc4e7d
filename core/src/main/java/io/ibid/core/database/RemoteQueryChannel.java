package io.ibid.core.database;

import io.ibid.core.env.Channel;
import io.ibid.core.env.PeerKey;
import io.ibid.core.remote.Neighbour;
import io.ibid.core.remote.RemoteQueries;
import io.ibid.core.sync.session.SideChannel;

/** Lets servers ask devices on the links of sessions. Loop only. */
record RemoteQueryChannel(RemoteQueries queries) implements SideChannel {
    private static final int NUMBER = 3;

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public Channel begin(Line line) {
        return new ChannelTalk("remote queries", queries.connected(neighbour(line)));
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
            public boolean isDialled() {
                return line.isDialled();
            }

            @Override
            public void send(byte[] frame) {
                line.send(frame);
            }

            @Override
            public long queuedBytes() {
                return line.queuedBytes();
            }
        };
    }
}
