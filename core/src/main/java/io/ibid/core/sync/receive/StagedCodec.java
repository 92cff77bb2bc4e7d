package io.ibid.core.sync.receive;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainDocument;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;

/** The bytes of a staged delta: a {@link PlainDocument} where the delta is one, and else the delta itself. Encoding is for the loop only. */
final class StagedCodec {
    private static final int DELTA = 0;
    private static final int PLAIN = 1;

    private final PlainDocument.Converter converter = new PlainDocument.Converter();
    private final ByteWriter out = new ByteWriter();

    byte[] encode(Delta delta) {
        out.clear();
        PlainDocument plain = converter.convert(delta);
        if (plain == null) {
            DeltaCodec.write(out.u8(DELTA), delta);
        } else {
            plain.write(out.u8(PLAIN));
        }
        byte[] entry = out.toByteArray();
        if (StoreThreshold.REUSED_RECORD_BUFFER_BYTES.isExceededBy(entry.length)) {
            out.discardBuffer();
        }
        return entry;
    }

    /** Reads to the end. */
    static IncomingUnit.Staged decode(DocumentKey key, ByteReader in) {
        IncomingUnit.Staged staged = in.u8() == PLAIN
                ? new IncomingUnit.Staged(key, PlainDocument.read(in))
                : new IncomingUnit.Staged(key, DeltaCodec.read(in));
        in.expectEnd();
        return staged;
    }
}
