package io.ibid.core.sync.wire;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.ParseBudget;
import java.util.ArrayList;
import java.util.List;

/** The bodies of REFUSED and SET_ASIDE. They use no dictionary, so that a reader may skip them. Stateless. */
public final class SetAsideCodec {
    private static final int DOCUMENT_BYTES_MIN = 3;

    private SetAsideCodec() {}

    static byte[] write(Message.Refused message) {
        ByteWriter out = new ByteWriter();
        out.varint(message.report())
                .u8(message.isTruncated() ? 1 : 0)
                .varint(message.documents().size());
        for (Message.Refusal refusal : message.documents()) {
            writeKey(out, refusal.key()).u8(refusal.reason().code()).fixed64(refusal.heldHlc());
        }
        return out.toByteArray();
    }

    static Message.Refused readRefused(ByteReader in, ParseBudget budget) {
        long report = in.varint();
        boolean isTruncated = in.varint(1) == 1;
        List<Message.Refusal> documents = new ArrayList<>();
        for (int left = in.count(DOCUMENT_BYTES_MIN); left > 0; left--) {
            documents.add(new Message.Refusal(readKey(in, budget), SetAsideReason.of(in.u8()), in.fixed64()));
        }
        return new Message.Refused(report, isTruncated, documents);
    }

    static byte[] write(Message.SetAside message) {
        ByteWriter out = new ByteWriter();
        out.u8(message.reason() == null ? 0 : 1);
        if (message.reason() != null) {
            out.u8(message.reason().code());
        }
        out.varint(message.documents().size());
        message.documents().forEach(key -> writeKey(out, key));
        return out.toByteArray();
    }

    static Message.SetAside readSetAside(ByteReader in, ParseBudget budget) {
        SetAsideReason reason = in.varint(1) == 1 ? SetAsideReason.of(in.u8()) : null;
        List<DocumentKey> documents = new ArrayList<>();
        for (int left = in.count(DOCUMENT_BYTES_MIN); left > 0; left--) {
            documents.add(readKey(in, budget));
        }
        return new Message.SetAside(reason, documents);
    }

    public static ByteWriter writeKey(ByteWriter out, DocumentKey key) {
        return out.text(key.collection()).blob(key.id().bytes());
    }

    public static DocumentKey readKey(ByteReader in) {
        return readKey(in, ParseBudget.unlimited());
    }

    private static DocumentKey readKey(ByteReader in, ParseBudget budget) {
        return new DocumentKey(in.text(), DocumentId.read(in, in.count(1), budget));
    }
}
