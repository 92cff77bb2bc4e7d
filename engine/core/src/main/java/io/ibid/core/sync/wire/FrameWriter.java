package io.ibid.core.sync.wire;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the outgoing messages of a session into frames. Every frame must be sent, in order, or the dictionaries of
 * the two peers diverge.
 */
public final class FrameWriter {
    /** The channel of sessions. */
    static final int CHANNEL = 0;
    /** Version 1 in the high four bits. */
    static final int VERSION = 0x10;
    /** The writer's dictionaries start empty with this frame. */
    static final int FRESH_DICTIONARIES = 0x02;

    static final int HEADER_BYTES = 2;

    private ByteWriter out = new ByteWriter();
    /** The dictionaries for the fields of messages. Each lane has its own for its entries. */
    private @Nullable DictionaryWriter dictionaries;

    private final long hlc;
    private ByLane<LaneWriter> lanes = new ByLane<>();
    /** Null unless the remote peer reads differences. The bases outlast the dictionaries. */
    private @Nullable SentBases bases;

    /** Whether the next frame must announce that the dictionaries were reset. */
    private boolean isFresh;

    // These fields are sent as differences from their previous values, or only when they change.
    private long previousCommit;
    private long previousAcked;
    private long previousRevision;
    private long previousForgetSeen;

    /** @param hlc the timestamp in our HELLO */
    public FrameWriter(long hlc) {
        this.hlc = hlc;
    }

    SentBases enableDifferences(BasePool pool) {
        if (!lanes.isEmpty()) {
            throw new AssertionError("differences are enabled after the first entry");
        }
        bases = new SentBases(pool);
        return bases;
    }

    /** Returns the lane's stream of entries. */
    public LaneWriter lane(int lane) {
        return lanes.get(lane, number -> new LaneWriter(number, new DictionaryWriter(hlc), bases));
    }

    /** Bytes of the lane's stream that no CHUNK has taken yet. */
    public int pending(int lane) {
        LaneWriter writer = lanes.find(lane);
        return writer == null ? 0 : writer.pending();
    }

    private DictionaryWriter dictionaries() {
        DictionaryWriter current = dictionaries;
        if (current == null) {
            current = new DictionaryWriter(hlc);
            dictionaries = current;
        }
        return current;
    }

    /** Returns the bytes of the current frame; 0 if no message was added. */
    public int size() {
        return out.size();
    }

    public boolean hasDictionaries() {
        return dictionaries != null || !lanes.isEmpty();
    }

    /**
     * Frees the dictionaries and buffers, at both ends. Allowed only between frames, and when no lane has bytes
     * pending.
     */
    public void resetDictionaries() {
        if (out.size() > 0) {
            throw new AssertionError("the dictionaries cannot start empty inside a frame");
        }
        for (int lane = 0; lane < Limits.LANES; lane++) {
            if (pending(lane) > 0) {
                throw new AssertionError("the dictionaries cannot start empty inside an entry");
            }
        }
        out = new ByteWriter(0);
        dictionaries = null;
        lanes = new ByLane<>();
        isFresh = true;
        if (bases != null) {
            bases.onDictionariesReset();
        }
    }

    /** Returns the current frame and starts the next. */
    public byte[] take() {
        byte[] frame = out.toByteArray();
        if (!hasDictionaries()) {
            out = new ByteWriter(0); // an idle session keeps no buffer for its PINGs
        } else {
            out.clear();
        }
        return frame;
    }

    /** Appends a message. A CHUNK takes the next {@code length} bytes of its lane. */
    public void add(Message message) {
        beginFrame();
        out.u8(MessageType.of(message).number());
        switch (message) {
            case Message.Hello m -> hello(m);
            case Message.Subs m -> subs(m);
            case Message.Resume m -> resume(m);
            case Message.ResumeOk m -> resumeOk(m);
            case Message.Reset m -> {
                out.u8(m.reason().ordinal() + 1).varint(m.collections().size());
                m.collections().forEach(out::text);
            }
            case Message.Recon m -> {
                out.varint(m.query());
                ReconCodec.write(out, dictionaries(), m.step());
            }
            case Message.Held m -> {
                dictionaries().collection(out, m.collection());
                HeldCodec.write(out, m.step());
            }
            case Message.Chunk m -> chunk(m);
            case Message.Cut m -> cut(m);
            case Message.Ack m -> {
                out.zigzag(m.commit() - previousAcked);
                previousAcked = m.commit();
            }
            case Message.Need m -> needed(m.documents());
            case Message.Forget m -> {
                out.varint(m.number());
                documents(m.documents());
            }
            case Message.Credit m -> out.u8(m.lane()).varint(m.total());
            case Message.Mode m -> out.u8(m.isLazy() ? 1 : 0);
            case Message.Refused m -> out.blob(SetAsideCodec.write(m));
            case Message.SetAside m -> out.blob(SetAsideCodec.write(m));
            case Message.Staged m -> out.blob(ReuseCodec.write(m));
            case Message.Reuse m -> reuse(m);
            case Message.Sets m -> out.blob(SetsCodec.write(m.step()));
            case Message.Permit m -> out.blob(m.encoded());
            case Message.RightsQuestion m -> out.blob(m.encode());
            case Message.RightsChanged m -> out.blob(m.encode());
            case Message.Renew m -> out.blob(m.credential());
            case Message.Ping m -> out.u8(m.isReply() ? 1 : 0).fixed64(m.payload());
            case Message.Fault m ->
                out.u8(m.code().number()).blob(truncate(m.text())).varint(m.retryAfterMs());
        }
    }

    /**
     * Appends, after HELLO, data for the remote peer's connection request handler. A peer without a handler skips it.
     */
    public void addIntroduction(byte[] introduction) {
        if (introduction.length > 0) {
            out.u8(MessageType.INTRODUCTION).blob(introduction);
        }
    }

    /** Appends the terms to the frame of HELLO, after the introduction. */
    public void addLinkTerms(LinkTerms terms) {
        if (!terms.equals(LinkTerms.NONE)) {
            out.u8(MessageType.LINK_TERMS).blob(terms.encode());
        }
    }

    /** See {@link FrameReader#keepaliveFactor}. */
    public void addKeepaliveFactor(int factor) {
        beginFrame();
        out.u8(MessageType.KEEPALIVE_FACTOR).blob(new byte[] {(byte) factor});
    }

    /** See {@link FrameReader#isInBackground}. */
    public void addBackground(boolean isInBackground) {
        beginFrame();
        out.u8(MessageType.BACKGROUND).blob(new byte[] {(byte) (isInBackground ? 1 : 0)});
    }

    /** See {@link FrameReader#basesLimit}. */
    void addBasesLimit(long bytes) {
        addNumber(MessageType.BASES_LIMIT, bytes);
    }

    /** Drops the live lane's other bases, at both ends. Allowed only when that lane has no bytes pending. */
    void keepNewestBases(int count) {
        if (bases != null && count < bases.lane(0).size()) {
            assertNothingPending(0);
            bases.lane(0).keepNewest(count);
            addNumber(MessageType.KEPT_BASES, count);
        }
    }

    private void assertNothingPending(int lane) {
        if (pending(lane) > 0) {
            throw new AssertionError("a change of the bases would overtake entries of lane " + lane);
        }
    }

    private void addNumber(int type, long number) {
        beginFrame();
        out.u8(type).varint(ByteWriter.varintLength(number)).varint(number);
    }

    private void beginFrame() {
        if (out.size() == 0) {
            out.u8(CHANNEL).u8(VERSION | (isFresh ? FRESH_DICTIONARIES : 0));
            isFresh = false;
        }
    }

    private void hello(Message.Hello m) {
        out.varint(m.protocol())
                .text(m.databaseId())
                .bytes(m.peerKey())
                .bytes(m.storeId().bytes());
        out.u8(m.isServer() ? 1 : 0).varint(m.head()).fixed64(m.hlc()).bytes(m.nonce());
        out.varint(m.capabilities())
                .varint(m.frameBytesMax())
                .varint(m.tombstoneTtlHours())
                .blob(m.credential());
        previousCommit = m.head();
    }

    private void subs(Message.Subs m) {
        out.varint(m.revision()).varint(m.added().size());
        for (Message.Query query : m.added()) {
            out.varint(query.id());
            if (query.id() != Message.Query.EVERYTHING) {
                out.text(query.text());
                Cbor.write(out, query.arguments());
            }
            Message.Position since = query.since();
            out.varint(since.commit());
            if (since.commit() != 0) {
                out.fixed32(since.chain()).fixed64(since.tag());
            }
        }
        numbers(m.removed());
    }

    private void resume(Message.Resume m) {
        out.u8((m.commit() == 0 ? 0 : MessageType.RESUME_TOKEN)
                | (m.tags().isEmpty() ? 0 : MessageType.RESUME_TAGS)
                | (m.evicted().isEmpty() ? 0 : MessageType.RESUME_EVICTED)
                | (m.backfills().isEmpty() ? 0 : MessageType.RESUME_BACKFILLS)
                | (m.droppedCommit() == 0 ? 0 : MessageType.RESUME_DROPPED));
        if (m.commit() != 0) {
            out.bytes(m.storeId().bytes()).varint(m.commit()).fixed32(m.chain());
            numbers(m.queries());
        }
        tags(m.tags());
        if (!m.evicted().isEmpty()) {
            documents(m.evicted());
        }
        if (!m.backfills().isEmpty()) {
            out.varint(m.backfills().size());
            m.backfills().forEach(this::interruptedBackfill);
        }
        if (m.droppedCommit() != 0) {
            out.varint(m.droppedCommit());
        }
    }

    private void interruptedBackfill(Message.BackfillOffer backfill) {
        numbers(backfill.queries());
        Message.LaneCheckpoint checkpoint = backfill.checkpoint();
        out.varint(checkpoint.commit())
                .u8((checkpoint.document() == null ? 0 : MessageType.OFFER_DOCUMENT)
                        | (checkpoint.checked() == null ? 0 : MessageType.OFFER_CHECKED)
                        | (checkpoint.baseline() == 0 ? 0 : MessageType.OFFER_BASELINE));
        if (checkpoint.document() != null) {
            dictionaries().document(out, checkpoint.document());
        }
        out.varint(checkpoint.readAt()).fixed32(checkpoint.chain());
        optionalFields(checkpoint);
        if (backfill.tags().isEmpty()) {
            out.varint(0);
        } else {
            tags(backfill.tags());
        }
        needed(backfill.needed());
    }

    private void resumeOk(Message.ResumeOk m) {
        out.varint(m.revision()).u8(m.lane());
        numbers(m.queries());
        if (m.lane() > 0) {
            numbers(m.returning());
            out.varint(m.resumedBackfill());
        }
        out.varint(m.commit()).varint(m.documents()).varint(m.bytes());
    }

    private void chunk(Message.Chunk m) {
        Message.LaneCheckpoint checkpoint = m.checkpoint();
        boolean hasReadAt = m.readAt() != previousCommit;
        out.u8(m.lane()
                | (m.tags().isEmpty() ? 0 : MessageType.HAS_TAGS)
                | (hasReadAt ? MessageType.CHUNK_READ_AT : 0)
                | (checkpoint == null ? 0 : MessageType.CHUNK_CHECKPOINT)
                | (checkpoint == null || checkpoint.checked() == null ? 0 : MessageType.CHUNK_CHECKED)
                | (checkpoint == null || checkpoint.baseline() == 0 ? 0 : MessageType.CHUNK_BASELINE));
        if (hasReadAt) {
            out.zigzag(m.readAt() - previousCommit);
            previousCommit = m.readAt();
        }
        tags(m.tags());
        if (checkpoint != null && checkpoint.document() != null) {
            out.varint(m.readAt() - checkpoint.commit());
            dictionaries().document(out, checkpoint.document());
            out.fixed32(checkpoint.chain());
            optionalFields(checkpoint);
        }
        lane(m.lane()).moveTo(out, m.length());
    }

    private void optionalFields(Message.LaneCheckpoint checkpoint) {
        Message.ScanPosition checked = checkpoint.checked();
        if (checked != null) {
            dictionaries().document(out.varint(checkpoint.commit() - checked.commit()), checked.document());
        }
        if (checkpoint.baseline() != 0) {
            out.varint(checkpoint.commit() - checkpoint.baseline());
        }
    }

    private void reuse(Message.Reuse m) {
        out.blob(ReuseCodec.write(m));
        if (bases != null && m.isPiece()) {
            bases.lane(m.lane()).onPieceReused();
        }
    }

    private void cut(Message.Cut m) {
        if (bases != null
                && m.backfillLane() > 0
                && bases.lane(m.backfillLane()).size() > 0) {
            assertNothingPending(0);
            assertNothingPending(m.backfillLane());
            bases.lane(m.backfillLane()).moveTo(bases.lane(0));
        }
        out.u8(m.backfillLane()
                | (m.tags().isEmpty() ? 0 : MessageType.HAS_TAGS)
                | (m.revision() == previousRevision ? 0 : MessageType.CUT_REVISION)
                | (m.forgetSeen() == previousForgetSeen ? 0 : MessageType.CUT_FORGET));
        out.zigzag(m.commit() - previousCommit).fixed32(m.chain());
        if (m.revision() != previousRevision) {
            out.varint(m.revision());
        }
        if (m.forgetSeen() != previousForgetSeen) {
            out.varint(m.forgetSeen());
        }
        tags(m.tags());
        previousCommit = m.commit();
        previousRevision = m.revision();
        previousForgetSeen = m.forgetSeen();
    }

    private void needed(List<Message.NeededDocument> documents) {
        out.varint(documents.size());
        for (Message.NeededDocument document : documents) {
            dictionaries().document(out, document.key());
            dictionaries().heldVector(out, document.vector());
        }
    }

    private void documents(List<DocumentKey> keys) {
        out.varint(keys.size());
        keys.forEach(key -> dictionaries().document(out, key));
    }

    private void numbers(List<Long> numbers) {
        out.varint(numbers.size());
        numbers.forEach(out::varint);
    }

    private void tags(SortedMap<String, Long> tags) {
        if (!tags.isEmpty()) {
            out.varint(tags.size());
            tags.forEach((collection, tag) -> out.text(collection).fixed64(tag));
        }
    }

    /** Truncates at a character boundary. */
    private static byte[] truncate(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int end = SyncThreshold.ERROR_TEXT_BYTES.cap(bytes.length);
        while (end < bytes.length && end > 0 && (bytes[end] & 0xc0) == 0x80) {
            end--;
        }
        return Arrays.copyOf(bytes, end);
    }
}
