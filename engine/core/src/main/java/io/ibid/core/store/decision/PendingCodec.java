package io.ibid.core.store.decision;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Edited;
import io.ibid.core.store.hidden.KeptEviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link Pending} for a {@link PendingStorage}. The document's stored state is left out, and looked up again
 * on decoding. Stateless.
 */
final class PendingCodec {

    private static final int CHANGED = 1;
    private static final int EVICTED = 2;
    private static final int DOT = 4;
    private static final int ENCODED = 8;
    private static final int RETAINED = 16;
    private static final int KEPT = 32;
    private static final int CARRIED = 64;

    private PendingCodec() {}

    static byte[] encode(Pending pending) {
        Change.Evict evicted = pending.evicted();
        Dot dot = pending.dot();
        Encoded encoded = pending.encoded();
        Edited retained = evicted == null ? null : evicted.retained();
        Edited carried = evicted == null ? null : evicted.carried();
        KeptEviction keep = evicted == null ? null : evicted.keep();
        ByteWriter head = new ByteWriter();
        head.u8((pending.isChanged() ? CHANGED : 0)
                | (evicted == null ? 0 : EVICTED)
                | (dot == null ? 0 : DOT)
                | (encoded == null ? 0 : ENCODED)
                | (retained == null ? 0 : RETAINED)
                | (carried == null ? 0 : CARRIED)
                | (keep == null ? 0 : KEPT));
        if (encoded != null) {
            writeHeader(head, encoded);
        }
        ByteWriter tail = new ByteWriter();
        Edited copy = retained == null ? carried : retained;
        if (copy != null) {
            writeHeader(tail, copy.encoded());
            tail.bytes(copy.encoded().body());
        }
        if (keep != null) {
            keep.write(tail);
        }
        tail.varint(pending.savepoint);
        if (evicted != null) {
            tail.blob(evicted.stub().write(new ByteWriter()).toByteArray());
        }
        if (dot != null) {
            tail.fixed64(dot.hlc()).bytes(dot.actor().bytes());
        }
        return concatenate(head, encoded == null ? new byte[0] : encoded.body(), tail);
    }

    /** Copies the body only once, because it may take megabytes of a small heap. */
    private static byte[] concatenate(ByteWriter head, byte[] body, ByteWriter tail) {
        byte[] bytes = new byte[head.size() + body.length + tail.size()];
        head.copyTo(bytes, 0);
        System.arraycopy(body, 0, bytes, head.size(), body.length);
        tail.copyTo(bytes, head.size() + body.length);
        return bytes;
    }

    private static void writeHeader(ByteWriter out, Encoded encoded) {
        out.u8(encoded.flags()).varint(encoded.valueBytes()).varint(encoded.removals());
        out.varint(encoded.greatestActor()).varint(encoded.tombstoneHour()).u8(encoded.mayHaveTokens() ? 1 : 0);
        out.varint(encoded.body().length);
    }

    /** @param image the state on which the transaction has begun */
    static Pending decode(Image image, DocumentKey key, byte[] bytes) {
        return restore(Pending.load(image, key), image, bytes);
    }

    /** Gives an untouched document the encoded state, and returns it. */
    static Pending restore(Pending pending, Image image, byte[] bytes) {
        DocumentKey key = pending.key;
        ByteReader in = new ByteReader(bytes);
        int flags = in.u8();
        Encoded encoded = (flags & ENCODED) == 0 ? null : encoded(in);
        Edited retained = (flags & RETAINED) == 0 ? null : new Edited(key, image, null, encoded(in));
        Edited carried = (flags & CARRIED) == 0 ? null : new Edited(key, image, null, encoded(in));
        KeptEviction keep = (flags & KEPT) == 0 ? null : KeptEviction.read(in);
        int savepoint = in.varint(Integer.MAX_VALUE);
        Change.Evict evicted = (flags & EVICTED) == 0
                ? null
                : new Change.Evict(key, Stub.read(new ByteReader(in.blob())), retained, carried, keep);
        Dot dot = (flags & DOT) == 0 ? null : new Dot(in.fixed64(), Actor.of(in.bytes(Actor.LENGTH)));
        in.expectEnd();
        pending.restore(savepoint, evicted, dot, encoded, (flags & CHANGED) != 0);
        return pending;
    }

    /** Returns the same as {@link Pending#record}, but reads the stored record only if that is needed. */
    static @Nullable Record record(Image image, DocumentKey key, byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return (in.u8() & ENCODED) == 0 ? decode(image, key, bytes).record(image) : image.pending(key, encoded(in));
    }

    private static Encoded encoded(ByteReader in) {
        int flags = in.u8();
        int valueBytes = in.varint(Integer.MAX_VALUE);
        int removals = in.varint(Integer.MAX_VALUE);
        int greatestActor = in.varint(Integer.MAX_VALUE);
        int tombstoneHour = in.varint(Integer.MAX_VALUE);
        boolean mayHaveTokens = in.u8() != 0;
        return new Encoded(flags, in.blob(), valueBytes, removals, greatestActor, tombstoneHour, mayHaveTokens);
    }
}
