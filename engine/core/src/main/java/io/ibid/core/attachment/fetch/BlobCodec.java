package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.fetch.BlobMessage.Receipt.Outcome;
import io.ibid.core.attachment.store.ChunkLayout;
import io.ibid.core.attachment.store.TreeHash;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.UndeliveredBlobTable.Version;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes and decodes the frames of the attachment channel (docs/internals/side-channels.md). Decoding throws only
 * {@link MalformedException}, and allocates no more memory than the frame has bytes. Stateless.
 */
public final class BlobCodec {
    public static final int TTL_MAX = 5;

    private static final int SKIPPABLE_FROM = 128;
    private static final int PATH_BYTES_MAX = 64 * TreeHash.BYTES;
    private static final int COLLECTION_BYTES_MAX = 4 << 10;

    private static final int WANT = 1;
    private static final int DROP = 2;
    private static final int NONE = 3;
    private static final int HAVE = 4;
    private static final int ASK_HASHES = 5;
    private static final int HASHES = 6;
    private static final int ASK = 7;
    public static final int DATA = 8;
    private static final int ASK_VOUCH = 192;
    private static final int VOUCH = 193;
    private static final int OFFER = 194;
    private static final int RECEIPT = 195;
    private static final int ASK_REST = 196;

    private static final int DUE = 1;
    private static final int CONFIRMED = 2;
    private static final int ENDS_AT_PEER = 4;

    private static final List<Outcome> OUTCOMES =
            List.of(Outcome.DECLINED, Outcome.STORED, Outcome.OBSOLETE, Outcome.UNREFERENCED, Outcome.TOO_LARGE);

    private BlobCodec() {}

    /** Returns a frame with one message. */
    static byte[] frame(BlobMessage message) {
        ByteWriter out = ChannelId.ATTACHMENTS.newFrame(128);
        switch (message) {
            case BlobMessage.Want want -> {
                start(out, WANT, want.id()).u8(want.ttl()).u8(want.reference() == null ? 0 : 1);
                if (want.reference() != null) {
                    reference(out, want.reference());
                }
            }
            case BlobMessage.Drop drop -> start(out, DROP, drop.id());
            case BlobMessage.None none -> start(out, NONE, none.id());
            case BlobMessage.Have have -> {
                start(out, HAVE, have.id()).varint(have.length()).bytes(have.root());
                List<BlobMessage.Range> ranges = have.ranges();
                out.u8(ranges == null ? 0 : 1);
                if (ranges != null) {
                    ranges(out, ranges);
                }
            }
            case BlobMessage.AskHashes ask -> start(out, ASK_HASHES, ask.id()).varint(ask.page());
            case BlobMessage.Hashes hashes ->
                start(out, HASHES, hashes.id())
                        .varint(hashes.page())
                        .blob(hashes.hashes())
                        .blob(hashes.path());
            case BlobMessage.Ask ask ->
                start(out, ASK, ask.id())
                        .varint(ask.chunks().from())
                        .varint(ask.chunks().count());
            case BlobMessage.AskVouch ask ->
                out.u8(ASK_VOUCH).blob(reference(body(ask), ask.document()).toByteArray());
            case BlobMessage.Vouch vouch ->
                out.u8(VOUCH)
                        .blob(reference(body(vouch), vouch.document())
                                .varint(vouch.length())
                                .blob(vouch.root())
                                .toByteArray());
            case BlobMessage.Offer offer -> out.u8(OFFER).blob(offer(offer));
            case BlobMessage.Receipt receipt ->
                out.u8(RECEIPT)
                        .blob(reference(body(receipt), receipt.document())
                                .u8(OUTCOMES.indexOf(receipt.outcome()))
                                .toByteArray());
            case BlobMessage.AskRest ask ->
                out.u8(ASK_REST)
                        .blob(body(ask).varint(ask.chunk()).varint(ask.offset()).toByteArray());
            case BlobMessage.Data data -> {
                return data(data, 0, data.length());
            }
        }
        return out.toByteArray();
    }

    /** Begins the body of a message that earlier releases skip. */
    private static ByteWriter body(BlobMessage message) {
        return new ByteWriter().bytes(message.id().bytes());
    }

    private static byte[] offer(BlobMessage.Offer offer) {
        ByteWriter out =
                reference(body(offer), offer.document()).varint(offer.length()).bytes(offer.root());
        int flags = (offer.isDue() ? DUE : 0)
                | (offer.isConfirmed() ? CONFIRMED : 0)
                | (offer.endsAtPeer() ? ENDS_AT_PEER : 0);
        return offer.version().write(out).u8(offer.ttl()).u8(flags).toByteArray();
    }

    /** Returns a frame with a part of a DATA message's bytes. */
    static byte[] data(BlobMessage.Data data, int offset, int count) {
        byte[] frame = emptyData(data.id(), data.chunk(), data.offset() + offset, count);
        System.arraycopy(data.array(), data.from() + offset, frame, frame.length - count, count);
        return frame;
    }

    /**
     * Returns a DATA frame whose last {@code count} bytes the caller must fill. Most traffic is chunks, and this spares
     * them a copy.
     */
    static byte[] emptyData(AttachmentId id, int chunk, int offset, int count) {
        byte[] head = start(ChannelId.ATTACHMENTS.newFrame(64), DATA, id)
                .varint(chunk)
                .varint(offset)
                .varint(count)
                .toByteArray();
        return Arrays.copyOf(head, head.length + count);
    }

    private static ByteWriter start(ByteWriter out, int type, AttachmentId id) {
        return out.u8(type).bytes(id.bytes());
    }

    private static ByteWriter reference(ByteWriter out, DocumentKey document) {
        return out.text(document.collection()).blob(document.id().bytes());
    }

    private static void ranges(ByteWriter out, List<BlobMessage.Range> ranges) {
        out.varint(ranges.size());
        int end = 0;
        for (BlobMessage.Range range : ranges) {
            out.varint(range.from() - end).varint(range.count());
            end = range.from() + range.count();
        }
    }

    /** Decodes the messages of a frame. */
    static List<BlobMessage> messages(byte[] frame) {
        List<BlobMessage> messages = new ArrayList<>();
        ByteReader in = ChannelId.ATTACHMENTS.body(frame);
        try {
            while (in.remaining() > 0) {
                int type = in.u8();
                if (type >= ASK_VOUCH && type <= ASK_REST) {
                    messages.add(skippable(type, new ByteReader(in.blob())));
                } else if (type >= SKIPPABLE_FROM) {
                    in.skip(in.count(1));
                } else {
                    messages.add(message(type, in, frame));
                }
            }
        } catch (IbidException | IllegalArgumentException e) { // such as an invalid document id
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
        return messages;
    }

    private static BlobMessage skippable(int type, ByteReader in) {
        AttachmentId id = AttachmentId.of(in.bytes(AttachmentId.LENGTH));
        return switch (type) {
            case ASK_VOUCH -> new BlobMessage.AskVouch(id, reference(in));
            case VOUCH -> new BlobMessage.Vouch(id, reference(in), in.varint(), blob(in, TreeHash.BYTES));
            case OFFER -> offer(id, in);
            case RECEIPT -> new BlobMessage.Receipt(id, reference(in), OUTCOMES.get(in.varint(OUTCOMES.size() - 1)));
            default ->
                new BlobMessage.AskRest(id, in.varint(Integer.MAX_VALUE - 1), in.varint(ChunkLayout.CHUNK_BYTES - 1));
        };
    }

    private static BlobMessage offer(AttachmentId id, ByteReader in) {
        DocumentKey document = reference(in);
        long length = blobLength(in);
        byte[] root = in.bytes(TreeHash.BYTES);
        Version version = Version.read(in);
        int ttl = in.varint(TTL_MAX);
        int flags = in.u8();
        return new BlobMessage.Offer(
                id,
                document,
                length,
                root,
                version,
                ttl,
                (flags & DUE) != 0,
                (flags & CONFIRMED) != 0,
                (flags & ENDS_AT_PEER) != 0);
    }

    private static long blobLength(ByteReader in) {
        long length = in.varint();
        if (length < 0 || ChannelThreshold.ATTACHMENT_BYTES.isExceededBy(length)) {
            throw new MalformedException("invalid attachment length of " + Long.toUnsignedString(length) + " bytes");
        }
        return length;
    }

    private static BlobMessage message(int type, ByteReader in, byte[] frame) {
        if (type < WANT || type > DATA) {
            throw new MalformedException("unknown message type " + type);
        }
        AttachmentId id = AttachmentId.of(in.bytes(AttachmentId.LENGTH));
        return switch (type) {
            case WANT -> {
                int ttl = in.varint(TTL_MAX);
                yield new BlobMessage.Want(id, ttl, in.varint(1) == 0 ? null : reference(in));
            }
            case DROP -> new BlobMessage.Drop(id);
            case NONE -> new BlobMessage.None(id);
            case HAVE -> {
                long length = blobLength(in);
                byte[] root = in.bytes(TreeHash.BYTES);
                yield new BlobMessage.Have(
                        id, length, root, in.varint(1) == 0 ? null : ranges(in, new ChunkLayout(length).chunks()));
            }
            case ASK_HASHES -> new BlobMessage.AskHashes(id, in.varint(Integer.MAX_VALUE));
            case HASHES -> {
                int page = in.varint(Integer.MAX_VALUE);
                byte[] hashes = blob(in, ChunkLayout.PAGE_LEAVES * TreeHash.BYTES);
                yield new BlobMessage.Hashes(id, page, hashes, blob(in, PATH_BYTES_MAX));
            }
            case ASK -> {
                int from = in.varint(Integer.MAX_VALUE);
                int count = in.varint(Integer.MAX_VALUE - from);
                if (count == 0) {
                    throw new MalformedException("an ASK with no chunks");
                }
                yield new BlobMessage.Ask(id, new BlobMessage.Range(from, count));
            }
            default -> {
                int chunk = in.varint(Integer.MAX_VALUE);
                int offset = in.varint(ChunkLayout.CHUNK_BYTES);
                int length = length(in, ChunkLayout.CHUNK_BYTES - offset);
                int from = in.position();
                in.skip(length);
                yield new BlobMessage.Data(id, chunk, offset, frame, from, length);
            }
        };
    }

    private static int length(ByteReader in, int max) {
        int length = in.count(1);
        if (length > max) {
            throw new MalformedException(length + " bytes exceed the limit of " + max);
        }
        return length;
    }

    private static byte[] blob(ByteReader in, int max) {
        return in.bytes(length(in, max));
    }

    private static DocumentKey reference(ByteReader in) {
        String collection = in.text();
        if (collection.length() > COLLECTION_BYTES_MAX) {
            throw new MalformedException("a collection name of " + collection.length() + " characters is too long");
        }
        return new DocumentKey(collection, DocumentId.ofBytes(blob(in, DocumentId.BYTES_MAX)));
    }

    /** Reads ranges that ascend, do not overlap, and lie within the given number of chunks. */
    private static List<BlobMessage.Range> ranges(ByteReader in, int chunks) {
        int size = in.count(2);
        if (ChannelThreshold.ATTACHMENT_OFFERED_RANGES.isExceededBy(size)) {
            throw new MalformedException(
                    size + " ranges exceed the limit of " + ChannelThreshold.ATTACHMENT_OFFERED_RANGES.value());
        }
        List<BlobMessage.Range> ranges = new ArrayList<>(size);
        int end = 0;
        for (int i = 0; i < size; i++) {
            int from = end + in.varint(chunks - end);
            int count = in.varint(chunks - from);
            if (count == 0) {
                throw new MalformedException("an empty range");
            }
            end = from + count;
            ranges.add(new BlobMessage.Range(from, count));
        }
        return ranges;
    }
}
