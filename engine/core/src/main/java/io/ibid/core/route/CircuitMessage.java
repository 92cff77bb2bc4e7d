package io.ibid.core.route;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.env.PeerKey;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.List;

/** The messages of the channel of circuits, one to a frame, and their encoding (docs/internals/side-channels.md). */
sealed interface CircuitMessage {
    int OPEN = 1;
    int DATA = 2;
    int CREDIT = 3;
    int CLOSE = 4;

    /**
     * Returns the circuit's number on this link. The side that has dialled the link gives odd numbers to the circuits
     * that it opens.
     */
    long circuit();

    /** @param onward the peers after the receiver, up to the destination; empty if the receiver is the destination */
    record Open(long circuit, List<PeerKey> onward) implements CircuitMessage {}

    @SuppressWarnings("ArrayRecordComponent")
    record Data(long circuit, byte[] bytes) implements CircuitMessage {}

    /** Allows the receiver of this message to send this many more bytes. */
    record Credit(long circuit, int bytes) implements CircuitMessage {}

    record Close(long circuit, CircuitEnd end) implements CircuitMessage {}

    default byte[] frame() {
        ByteWriter out = ChannelId.CIRCUITS.newFrame(64);
        switch (this) {
            case Open(long circuit, List<PeerKey> onward) -> {
                out.u8(OPEN).varint(circuit).varint(onward.size());
                onward.forEach(peer -> out.bytes(peer.bytes()));
            }
            case Data(long circuit, byte[] bytes) ->
                out.u8(DATA).varint(circuit).bytes(bytes);
            case Credit(long circuit, int bytes) ->
                out.u8(CREDIT).varint(circuit).varint(bytes);
            case Close(long circuit, CircuitEnd end) ->
                out.u8(CLOSE)
                        .varint(circuit)
                        .u8(end.cause().ordinal())
                        .bytes(end.peer().bytes());
        }
        return out.toByteArray();
    }

    /** @throws MalformedException for anything that {@link #frame} does not write */
    static CircuitMessage read(byte[] frame) {
        ByteReader in = ChannelId.CIRCUITS.body(frame);
        int type = in.u8();
        long circuit = in.varint();
        CircuitMessage message = switch (type) {
            case OPEN -> new Open(circuit, onward(in));
            case DATA -> new Data(circuit, in.bytes(in.remaining()));
            case CREDIT -> new Credit(circuit, in.varint(Integer.MAX_VALUE));
            case CLOSE -> new Close(circuit, new CircuitEnd(cause(in.u8()), PeerKey.of(in.bytes(PeerKey.LENGTH))));
            default -> throw new MalformedException("unknown message type " + type);
        };
        in.expectEnd();
        return message;
    }

    private static List<PeerKey> onward(ByteReader in) {
        int count = in.count(PeerKey.LENGTH);
        if (ChannelThreshold.ROUTE_HOPS.isExceededBy(count + 1L)) {
            throw new MalformedException("a route of more than " + ChannelThreshold.ROUTE_HOPS.value() + " hops");
        }
        List<PeerKey> onward = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            onward.add(PeerKey.of(in.bytes(PeerKey.LENGTH)));
        }
        return onward;
    }

    /** Later versions may add causes. */
    private static CircuitEnd.Cause cause(int number) {
        CircuitEnd.Cause[] causes = CircuitEnd.Cause.values();
        return number < causes.length ? causes[number] : CircuitEnd.Cause.CLOSED;
    }
}
