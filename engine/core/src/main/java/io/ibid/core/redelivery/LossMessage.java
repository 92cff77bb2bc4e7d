package io.ibid.core.redelivery;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** A frame of the loss channel. See docs/internals/side-channels.md. */
sealed interface LossMessage {
    int ASK = 1;
    int MISSING = 2;
    int DOCUMENTS_MAX = 512;

    /** The memory for the parsed ids of one ASK. The largest page of a {@link LossInquiry} needs less than 3 MiB. */
    int ID_MEMORY_BYTES = 4 << 20;

    byte[] encode();

    /** A version of a document that a server has acknowledged. */
    record Delivered(DocumentKey key, VersionVector version) {
        ByteWriter write(ByteWriter out) {
            version.write(out.text(key.collection()).blob(key.id().bytes()));
            return out;
        }
    }

    record Ask(List<Delivered> documents) implements LossMessage {
        @Override
        public byte[] encode() {
            ByteWriter out = ChannelId.LOSSES.newFrame(256).u8(ASK).varint(documents.size());
            documents.forEach(document -> document.write(out));
            return out.toByteArray();
        }
    }

    /** @param positions the indexes of the missing documents in the list of the ASK */
    record Missing(BitSet positions) implements LossMessage {
        @Override
        public byte[] encode() {
            ByteWriter out = ChannelId.LOSSES.newFrame(16).u8(MISSING).varint(positions.cardinality());
            for (int i = positions.nextSetBit(0); i >= 0; i = positions.nextSetBit(i + 1)) {
                out.varint(i);
            }
            return out.toByteArray();
        }
    }

    /** @throws MalformedException unless the frame is one valid message */
    static LossMessage decode(byte[] frame) {
        ByteReader in = ChannelId.LOSSES.body(frame);
        int type = in.u8();
        int count = in.varint(DOCUMENTS_MAX);
        LossMessage message = switch (type) {
            case ASK -> readAsk(in, count);
            case MISSING -> readMissing(in, count);
            default -> throw new MalformedException("unknown message type " + type);
        };
        in.expectEnd();
        return message;
    }

    private static Ask readAsk(ByteReader in, int count) {
        List<Delivered> documents = new ArrayList<>();
        ParseBudget budget = ParseBudget.upTo("an ASK", ID_MEMORY_BYTES);
        for (int i = 0; i < count; i++) {
            String collection = in.text();
            if (!DocumentKey.isUserCollection(collection)) {
                throw new MalformedException("document " + i + " of an ASK is in no user collection");
            }
            DocumentKey key = new DocumentKey(collection, DocumentId.read(in, in.varint(DocumentId.BYTES_MAX), budget));
            documents.add(new Delivered(key, VersionVector.read(in)));
        }
        return new Ask(documents);
    }

    private static Missing readMissing(ByteReader in, int count) {
        BitSet positions = new BitSet();
        for (int i = 0; i < count; i++) {
            positions.set(in.varint(DOCUMENTS_MAX - 1));
        }
        return new Missing(positions);
    }
}
