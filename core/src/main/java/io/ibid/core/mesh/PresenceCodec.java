package io.ibid.core.mesh;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes the presence channel's frames (docs/side-channels.md). Reading is total: it throws nothing but {@link MalformedException}, and takes no
 * more memory than the frame has bytes. Stateless.
 */
final class PresenceCodec {
    private static final int SKIPPABLE_FROM = 128;

    private static final int KNOWN = 1;
    private static final int NEWS = 2;

    private static final int HAS_SERVER = 1;

    private PresenceCodec() {}

    /** An empty frame. */
    static ByteWriter frame() {
        return ChannelId.PRESENCE.newFrame(256);
    }

    static boolean isEmpty(ByteWriter frame) {
        return frame.size() == ChannelId.HEADER_BYTES;
    }

    static void append(ByteWriter frame, PresenceMessage message) {
        switch (message) {
            case PresenceMessage.Known known -> {
                frame.u8(KNOWN).varint(known.versions().size());
                known.versions()
                        .forEach((name, version) ->
                                frame.fixed64(name).varint(version.epoch()).varint(version.sequence()));
            }
            case PresenceMessage.News(SignedRecord record) ->
                frame.u8(NEWS).blob(record.bytes()).bytes(record.signature());
        }
    }

    static byte[] bytes(PeerRecord record) {
        PeerDescription description = record.description();
        ByteWriter out = new ByteWriter(256)
                .bytes(record.owner().bytes())
                .varint(record.version().epoch())
                .varint(record.version().sequence())
                .u8(record.hasServer() ? HAS_SERVER : 0)
                .text(description.deviceName())
                .text(description.os())
                .text(description.release())
                .text(description.metadata())
                .varint(record.connections().size());
        for (Connection connection : record.connections()) {
            out.bytes(connection.peer().bytes()).text(connection.transport());
        }
        return out.toByteArray();
    }

    /** The messages of a frame. */
    static List<PresenceMessage> messages(byte[] frame) {
        List<PresenceMessage> messages = new ArrayList<>();
        ByteReader in = ChannelId.PRESENCE.body(frame);
        while (in.remaining() > 0) {
            int type = in.u8();
            switch (type) {
                case KNOWN -> messages.add(known(in));
                case NEWS -> {
                    byte[] bytes = in.blob();
                    PeerRecord record = record(new ByteReader(bytes));
                    messages.add(new PresenceMessage.News(new SignedRecord(record, bytes, in.bytes(Signatures.BYTES))));
                }
                default -> {
                    if (type < SKIPPABLE_FROM) {
                        throw new MalformedException("unknown message type " + type);
                    }
                    in.skip(in.count(1));
                }
            }
        }
        return messages;
    }

    private static PresenceMessage known(ByteReader in) {
        int count = in.count(Long.BYTES + 2);
        SortedMap<Long, PeerRecord.Version> versions = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            versions.put(in.fixed64(), version(in));
        }
        return new PresenceMessage.Known(versions);
    }

    private static PeerRecord.Version version(ByteReader in) {
        return new PeerRecord.Version(number(in), number(in));
    }

    private static long number(ByteReader in) {
        long number = in.varint();
        if (number < 0) {
            throw new MalformedException("the number " + Long.toUnsignedString(number) + " is too large");
        }
        return number;
    }

    /** What follows in the bytes is for later versions. */
    private static PeerRecord record(ByteReader in) {
        PeerKey owner = PeerKey.of(in.bytes(PeerKey.LENGTH));
        PeerRecord.Version version = version(in);
        boolean hasServer = (in.u8() & HAS_SERVER) != 0;
        PeerDescription description = new PeerDescription(
                text(in, ChannelThreshold.PRESENCE_NAME_BYTES),
                text(in, ChannelThreshold.PRESENCE_NAME_BYTES),
                text(in, ChannelThreshold.PRESENCE_NAME_BYTES),
                metadata(in));
        int count = in.count(PeerKey.LENGTH + 1);
        List<Connection> connections = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            PeerKey peer = PeerKey.of(in.bytes(PeerKey.LENGTH));
            if (i > 0 && connections.getLast().peer().compareTo(peer) >= 0) {
                throw new MalformedException("connections are out of order");
            }
            connections.add(new Connection(peer, text(in, ChannelThreshold.PRESENCE_NAME_BYTES)));
        }
        return new PeerRecord(owner, version, description, hasServer, connections);
    }

    private static String text(ByteReader in, ChannelThreshold limit) {
        int from = in.position();
        String text = in.text();
        if (limit.isExceededBy(in.position() - from)) {
            throw new MalformedException("a string of more than " + limit.value() + " bytes");
        }
        return text;
    }

    private static String metadata(ByteReader in) {
        String text = text(in, ChannelThreshold.PRESENCE_METADATA_BYTES);
        if (!(Json.parse(text) instanceof Value.Struct)) {
            throw new MalformedException("metadata is not a JSON object");
        }
        return text;
    }
}
