package io.ibid.core.database;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.attachment.Neighbour;
import io.ibid.core.env.Channel;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.session.SideChannel;

/** Lets attachments travel on the links of sessions: what either side calls the other's things. Loop only. */
record AttachmentChannel(Attachments attachments) implements SideChannel {
    private static final int NUMBER = 2;

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public Channel begin(Line line) {
        return new ChannelTalk("attachments", attachments.connected(neighbour(line)));
    }

    private static Neighbour neighbour(Line line) {
        return new Neighbour() {
            @Override
            public String name() {
                return line.partner().peerKey().toString();
            }

            @Override
            public void send(byte[] frame) {
                line.send(frame);
            }

            @Override
            public long queuedBytes() {
                return line.queuedBytes();
            }

            @Override
            public boolean isInScope(String collection) {
                return line.isInScope(collection);
            }

            @Override
            public boolean mayRead(DocumentKey key) {
                return line.mayRead(key);
            }

            @Override
            public void blame(String what) {
                line.blame(what);
            }
        };
    }
}
