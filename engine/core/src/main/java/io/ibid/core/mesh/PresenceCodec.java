package io.ibid.core.mesh;

import io.ibid.core.auth.Attestation;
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
import java.util.function.BiPredicate;

/**
 * Encodes and decodes the frames of the presence channel (docs/internals/side-channels.md). Decoding throws only
 * {@link MalformedException}, and allocates no more memory than the frame has bytes. Stateless.
 */
final class PresenceCodec {
    private static final int SKIPPABLE_FROM = 128;

    private static final int KNOWN = 1;
    private static final int NEWS = 2;

    private static final int HAS_SERVER = 1;
    private static final int HAS_DETAILS = 2;
    private static final int HIDDEN_FROM_SERVERS = 4;

    private PresenceCodec() {}

    /** Returns an empty frame. */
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
        PeerDetails details = record.details();
        ByteWriter out = new ByteWriter(256)
                .bytes(record.owner().bytes())
                .varint(record.version().epoch())
                .varint(record.version().sequence())
                .u8((record.hasServer() ? HAS_SERVER : 0)
                        | (details == null ? 0 : HAS_DETAILS)
                        | (record.isHiddenFromServers() ? HIDDEN_FROM_SERVERS : 0))
                .text(description.deviceName())
                .text(description.os())
                .text(description.release())
                .text(description.metadata())
                .varint(record.connections().size());
        for (Connection connection : record.connections()) {
            out.bytes(connection.peer().bytes()).text(connection.transport());
        }
        if (details != null) {
            write(out, details);
            RightsCodec.write(out, details, record.connections());
        }
        return out.toByteArray();
    }

    private static void write(ByteWriter out, PeerDetails details) {
        details.subscriptions().write(out.varint(details.syncGroup()));
        Attestation identity = details.identity();
        out.u8(identity == null ? 0 : 1);
        if (identity != null) {
            identity.write(out);
        }
    }

    /**
     * Decodes the messages of a frame.
     *
     * @param isNews selects records by owner and version. The others, which are the majority, are skipped without being
     *     decoded
     */
    static List<PresenceMessage> messages(byte[] frame, BiPredicate<PeerKey, PeerRecord.Version> isNews) {
        List<PresenceMessage> messages = new ArrayList<>();
        ByteReader in = ChannelId.PRESENCE.body(frame);
        while (in.remaining() > 0) {
            int type = in.u8();
            switch (type) {
                case KNOWN -> messages.add(known(in));
                case NEWS -> {
                    byte[] bytes = in.blob();
                    byte[] signature = in.bytes(Signatures.BYTES);
                    ByteReader fields = new ByteReader(bytes);
                    PeerKey owner = PeerKey.of(fields.bytes(PeerKey.LENGTH));
                    PeerRecord.Version version = version(fields);
                    if (isNews.test(owner, version)) {
                        PeerRecord record = record(owner, version, fields);
                        messages.add(new PresenceMessage.News(new SignedRecord(record, bytes, signature)));
                    }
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

    /** Reads a record, and ignores any further bytes, which later versions may add. */
    private static PeerRecord record(PeerKey owner, PeerRecord.Version version, ByteReader in) {
        int flags = in.u8();
        PeerDescription description = new PeerDescription(
                text(in, ChannelThreshold.PRESENCE_NAME_BYTES), commonText(in), commonText(in), metadata(in));
        int count = in.count(PeerKey.LENGTH + 1);
        List<Connection> connections = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            PeerKey peer = PeerKey.of(in.bytes(PeerKey.LENGTH));
            if (i > 0 && connections.getLast().peer().compareTo(peer) >= 0) {
                throw new MalformedException("connections are out of order");
            }
            connections.add(new Connection(peer, commonText(in)));
        }
        PeerDetails details = (flags & HAS_DETAILS) == 0
                ? null
                : new PeerDetails(
                        number(in),
                        SubscriptionSummary.read(in),
                        in.u8() == 0 ? null : Attestation.read(in),
                        (flags & HIDDEN_FROM_SERVERS) != 0);
        return RightsCodec.read(
                in, new PeerRecord(owner, version, description, (flags & HAS_SERVER) != 0, connections, details));
    }

    /** Reads a string that most records have in common, and shares one instance among them. */
    private static String commonText(ByteReader in) {
        return text(in, ChannelThreshold.PRESENCE_NAME_BYTES).intern();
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
        if (text.equals(PeerDescription.NO_METADATA)) {
            return PeerDescription.NO_METADATA;
        }
        if (!(Json.parse(text) instanceof Value.Struct)) {
            throw new MalformedException("metadata is not a JSON object");
        }
        return text;
    }
}
