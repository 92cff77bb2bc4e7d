package io.ibid.core.remote;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;

/**
 * Encodes and decodes the frames of the channel, which have one message each (docs/internals/side-channels.md).
 * Decoding throws only {@link MalformedException}, and allocates no more memory than the frame has bytes. Stateless.
 */
final class RemoteCodec {
    /** The most memory that a request's parsed arguments may take. A megabyte of ids takes a third of this. */
    private static final int PARSED_REQUEST_BYTES_MAX = 32 << 20;

    private static final int ASK = 1;
    private static final int CANCEL = 2;
    private static final int PART = 3;
    private static final int LAST_PART = 4;
    private static final int REFUSE = 5;

    private static final int STRICT = 1;

    private RemoteCodec() {}

    static byte[] frame(RemoteMessage message) {
        return switch (message) {
            case RemoteMessage.Ask(long number, RemoteRequest request) ->
                begin(ASK, number)
                        .u8(request.strict() ? STRICT : 0)
                        .text(request.statement())
                        .blob(Cbor.encode(request.arguments()))
                        .toByteArray();
            case RemoteMessage.Cancel(long number) -> begin(CANCEL, number).toByteArray();
            case RemoteMessage.Part(long number, boolean isLast, byte[] bytes) ->
                begin(isLast ? LAST_PART : PART, number).bytes(bytes).toByteArray();
            case RemoteMessage.Refuse(long number, RemoteResponse.Failed(String code, String description)) ->
                begin(REFUSE, number).text(code).text(description).toByteArray();
        };
    }

    private static ByteWriter begin(int type, long number) {
        return ChannelId.REMOTE_QUERIES.newFrame(64).u8(type).varint(number);
    }

    static RemoteMessage message(byte[] frame) {
        ByteReader in = ChannelId.REMOTE_QUERIES.body(frame);
        int type = in.u8();
        long number = in.varint();
        RemoteMessage message = switch (type) {
            case ASK -> new RemoteMessage.Ask(number, request(in));
            case CANCEL -> new RemoteMessage.Cancel(number);
            case PART, LAST_PART -> new RemoteMessage.Part(number, type == LAST_PART, in.bytes(in.remaining()));
            case REFUSE -> new RemoteMessage.Refuse(number, new RemoteResponse.Failed(in.text(), in.text()));
            default -> throw new MalformedException("unknown message type " + type);
        };
        in.expectEnd();
        return message;
    }

    private static RemoteRequest request(ByteReader in) {
        boolean strict = (in.u8() & STRICT) != 0;
        String statement = in.text();
        ParseBudget budget = ParseBudget.upTo("a remote query", PARSED_REQUEST_BYTES_MAX);
        if (!(Cbor.decode(in.blob(), budget) instanceof Value.Struct arguments)) {
            throw new MalformedException("the arguments are not an object");
        }
        return new RemoteRequest(statement, strict, arguments);
    }
}
