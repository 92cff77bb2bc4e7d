package io.ibid.core.env;

/** This side of what is said on one of the channels of a {@link Link}, beside the session's own. Loop only. */
public interface Channel {
    /** One whole frame of the channel. Throws when the partner must not have sent it. */
    void received(byte[] frame);

    /** Everything queued on the link so far has left, whatever channel it is of. */
    default void drained() {}

    /** The link is gone. Last call. */
    void closed();
}
