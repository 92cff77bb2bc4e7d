package io.ibid.core.database;

import io.ibid.core.env.Channel;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.value.MalformedException;

/**
 * Lets a session end when the partner breaks the rules of another channel.
 *
 * @param subject what the channel is for, as errors call it
 */
record ChannelTalk(String subject, Channel channel) implements Channel {

    @Override
    public void received(byte[] frame) {
        try {
            channel.received(frame);
        } catch (MalformedException e) {
            throw new ProtocolException("on the channel of " + subject + ": " + e.getMessage());
        }
    }

    @Override
    public void drained() {
        channel.drained();
    }

    @Override
    public void closed() {
        channel.closed();
    }
}
