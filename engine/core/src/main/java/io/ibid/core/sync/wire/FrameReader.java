package io.ibid.core.sync.wire;

import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.ParseLimitException;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the incoming frames of a session, one message at a time, so that each is handled before the next is read. Any
 * input yields messages or a {@link ProtocolException}, after which the reader must not be used again.
 */
public final class FrameReader {
    /** The budget for one message at a time. */
    private final ParseBudget budget;

    private ByteReader in = new ByteReader(new byte[0]);
    /** The timestamp in HELLO, from which each dictionary starts; null before HELLO. */
    private @Nullable Long helloHlc;

    private @Nullable DictionaryReader dictionaries;
    private int keepaliveFactor = 1;
    private boolean isInBackground;
    private ByLane<LaneReader> lanes = new ByLane<>();
    /** The bases outlast the dictionaries. */
    private final ByLane<LaneBases> bases = new ByLane<>();

    private long basesLimit = BaseRetention.UNLIMITED;

    // These fields are sent as differences from their previous values, or only when they change.
    private long previousCommit;
    private long previousAcked;
    private long previousRevision;
    private long previousForgetSeen;

    /** Creates a reader without a memory limit, for a HELLO or for an observer of a session. */
    public FrameReader() {
        this(ParseBudget.unlimited());
    }

    /** @param budget holds the values of a message until {@link #next} is called again, or the caller closes it */
    public FrameReader(ParseBudget budget) {
        this.budget = budget;
    }

    /** Starts a frame, whose messages {@link #next} then returns. */
    public void open(byte[] frame) {
        checkHeader(frame);
        if ((frame[1] & FrameWriter.FRESH_DICTIONARIES) != 0) {
            resetDictionaries();
        }
        in = new ByteReader(frame, FrameWriter.HEADER_BYTES, frame.length);
    }

    private static void checkHeader(byte[] frame) {
        if (SyncThreshold.FRAME_BYTES.isExceededBy(frame.length)) {
            throw new ProtocolException(
                    FaultCode.LIMIT,
                    "a frame of " + frame.length + " bytes; " + SyncThreshold.FRAME_BYTES.value() + " are allowed");
        }
        if (frame.length <= FrameWriter.HEADER_BYTES) {
            throw new ProtocolException("a frame without messages");
        }
        if (frame[0] != FrameWriter.CHANNEL) {
            throw new ProtocolException("a frame on the unknown channel " + (frame[0] & 0xff));
        }
        if ((frame[1] & 0xf0) != FrameWriter.VERSION) {
            throw new ProtocolException(
                    FaultCode.VERSION, "a frame of the unknown version " + ((frame[1] & 0xff) >>> 4));
        }
        if ((frame[1] & 0x0f & ~FrameWriter.FRESH_DICTIONARIES) != 0) {
            throw new ProtocolException("a frame with the unknown flags " + (frame[1] & 0x0f));
        }
    }

    private void resetDictionaries() {
        for (int lane = 0; lane < Limits.LANES; lane++) {
            LaneReader reader = lanes.find(lane);
            if (reader != null && reader.isInsideEntry()) {
                throw new ProtocolException("a frame resets the dictionaries inside an entry");
            }
        }
        lanes = new ByLane<>();
        dictionaries = null;
        bases.from(0).forEach(LaneBases::onDictionariesReset);
    }

    /** Returns what follows HELLO in a first frame, for connection request handlers; empty if nothing does. */
    public static byte[] introduction(byte[] frame) {
        FrameReader reader = new FrameReader();
        reader.open(frame);
        reader.next();
        ByteReader rest = reader.in;
        return rest.remaining() > 0 && rest.u8() == MessageType.INTRODUCTION ? rest.blob() : new byte[0];
    }

    /**
     * Returns the terms among the skippable messages that follow the HELLO just read from this frame. Consumes nothing.
     */
    public LinkTerms linkTerms(byte[] frame) {
        ByteReader rest = new ByteReader(frame, in.position(), frame.length);
        try {
            while (rest.remaining() > 0) {
                int number = rest.u8();
                if (number < MessageType.SKIPPABLE_FROM) {
                    break;
                }
                byte[] body = rest.blob();
                if (number == MessageType.LINK_TERMS) {
                    return LinkTerms.decode(body);
                }
            }
        } catch (IbidException e) {
            throw new ProtocolException("malformed message after HELLO: " + e.getMessage());
        }
        return LinkTerms.NONE;
    }

    /** Returns the next message of the frame, or null at its end. */
    public @Nullable Message next() {
        budget.close();
        while (in.remaining() > 0) {
            int number = in.u8();
            MessageType type = MessageType.of(number);
            if (type == null) {
                skip(number);
                continue;
            }
            try {
                return read(type);
            } catch (ProtocolException e) {
                throw e;
            } catch (ParseLimitException e) {
                throw ProtocolException.of(type.name(), e);
            } catch (IbidException | IllegalArgumentException e) {
                // Decoders of values and the constructors of sorted things reject invalid input.
                throw new ProtocolException("malformed " + type + ": " + e.getMessage());
            }
        }
        return null;
    }

    private void skip(int number) {
        try {
            int length = in.count(1);
            if (number == MessageType.KEEPALIVE_FACTOR && length == 1) {
                int factor = Math.min(in.u8(), Limits.KEEPALIVE_FACTOR);
                // A peer of 0.6.0 also sends the factor with the background profile, which overrides it.
                keepaliveFactor = isInBackground ? keepaliveFactor : Math.max(keepaliveFactor, factor);
            } else if (number == MessageType.BACKGROUND && length == 1) {
                isInBackground = in.u8() != 0;
            } else if (number == MessageType.BASES_LIMIT) {
                basesLimit = requireUnsigned(in.slice(length).varint());
            } else if (number == MessageType.KEPT_BASES) {
                bases(0).keepNewest(in.slice(length).varint(Integer.MAX_VALUE));
            } else {
                in.skip(length);
            }
        } catch (IbidException e) {
            throw new ProtocolException("malformed message of type " + number + ": " + e.getMessage());
        }
    }

    /**
     * Returns the greatest multiple of the keepalive interval that the remote peer has asked for so far, and at least
     * 1.
     */
    public int keepaliveFactor() {
        return keepaliveFactor;
    }

    /** Returns whether the remote peer has last reported the background profile. */
    public boolean isInBackground() {
        return isInBackground;
    }

    /** Returns the bytes of bases that the remote peer wants to keep at most for one of our lanes. */
    long basesLimit() {
        return basesLimit;
    }

    /** Returns the size of the bases that this reader keeps. */
    long basesBytes() {
        long bytes = 0;
        for (int lane = 0; lane < Limits.LANES; lane++) {
            LaneBases kept = bases.find(lane);
            bytes += kept == null ? 0 : kept.bytes();
        }
        return bytes;
    }

    private LaneBases bases(int lane) {
        return bases.get(lane, number -> new LaneBases(null));
    }

    private Message read(MessageType type) {
        if (helloHlc == null && type != MessageType.HELLO && type != MessageType.ERROR && type != MessageType.PING) {
            throw new ProtocolException(type + " before HELLO");
        }
        return switch (type) {
            case HELLO -> hello();
            case SUBS -> subs();
            case RESUME -> resume();
            case RESUME_OK -> resumeOk();
            case RESET -> reset();
            case HELD -> new Message.Held(dictionaries().collection(in), HeldCodec.read(in));
            case RECON -> new Message.Recon(unsigned(), ReconCodec.read(in, dictionaries()));
            case CHUNK -> chunk();
            case CUT -> cut();
            case ACK -> {
                previousAcked += in.zigzag();
                yield new Message.Ack(requireUnsigned(previousAcked));
            }
            case NEED -> new Message.Need(needed());
            case FORGET -> new Message.Forget(unsigned(), documents());
            case CREDIT -> new Message.Credit(in.varint(Limits.LANES - 1), unsigned());
            case MODE -> new Message.Mode(flag());
            case REFUSED -> SetAsideCodec.readRefused(new ByteReader(in.blob()), budget);
            case SET_ASIDE -> SetAsideCodec.readSetAside(new ByteReader(in.blob()), budget);
            case STAGED -> ReuseCodec.readStaged(new ByteReader(in.blob()));
            case REUSE -> reuse();
            case SETS -> new Message.Sets(SetsCodec.read(new ByteReader(in.blob()), budget));
            case PERMIT -> new Message.Permit(in.blob());
            case RIGHTS_QUESTION -> Message.RightsQuestion.read(new ByteReader(in.blob()));
            case RIGHTS_CHANGED -> Message.RightsChanged.read(new ByteReader(in.blob()));
            case RENEW -> new Message.Renew(in.blob());
            case PING -> new Message.Ping(flag(), in.fixed64());
            case ERROR ->
                new Message.Fault(FaultCode.of(in.u8()), text(SyncThreshold.ERROR_TEXT_BYTES.intValue()), unsigned());
        };
    }

    private Message hello() {
        if (helloHlc != null) {
            throw new ProtocolException("a second HELLO");
        }
        long protocol = unsigned();
        if (protocol != Message.Hello.PROTOCOL) {
            throw new ProtocolException(
                    FaultCode.VERSION,
                    "HELLO of protocol " + protocol + "; this peer speaks " + Message.Hello.PROTOCOL);
        }
        String databaseId = text(Limits.DATABASE_ID_BYTES_MAX);
        byte[] peerKey = in.bytes(Message.Hello.PEER_KEY_BYTES);
        StoreId storeId = StoreId.of(in.bytes(StoreId.LENGTH));
        boolean isServer = flag();
        long head = unsigned();
        long clock = in.fixed64();
        byte[] nonce = in.bytes(Message.Hello.NONCE_BYTES);
        long capabilities = in.varint();
        int frameBytesMax = (int) Math.min(unsigned(), SyncThreshold.FRAME_BYTES.value());
        long ttl = unsigned();
        byte[] credential = in.bytes(in.varint(Limits.CREDENTIAL_BYTES_MAX));
        helloHlc = clock;
        previousCommit = head;
        return new Message.Hello(
                protocol,
                databaseId,
                peerKey,
                storeId,
                isServer,
                head,
                clock,
                nonce,
                capabilities,
                frameBytesMax,
                ttl,
                credential);
    }

    private Message subs() {
        long revision = unsigned();
        int size = listSize(3);
        List<Message.Query> added = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            long id = unsigned();
            String text = "";
            Value.Struct arguments = Value.Struct.EMPTY;
            if (id != Message.Query.EVERYTHING) {
                text = text(SyncThreshold.SUBSCRIPTION_TEXT_CHARS.intValue());
                if (!(Cbor.read(in, budget) instanceof Value.Struct struct)) {
                    throw new ProtocolException("SUBS with arguments that are not an object");
                }
                arguments = struct;
            }
            long since = unsigned();
            Message.Position position =
                    since == 0 ? Message.Position.NONE : new Message.Position(since, in.fixed32(), in.fixed64());
            added.add(new Message.Query(id, text, arguments, position));
        }
        return new Message.Subs(revision, added, numbers());
    }

    private Message resume() {
        int flags = in.varint(MessageType.RESUME_TOKEN
                | MessageType.RESUME_TAGS
                | MessageType.RESUME_EVICTED
                | MessageType.RESUME_BACKFILLS
                | MessageType.RESUME_DROPPED);
        StoreId storeId = new StoreId(0, 0);
        long commit = 0;
        int chain = 0;
        List<Long> queries = List.of();
        if ((flags & MessageType.RESUME_TOKEN) != 0) {
            storeId = StoreId.of(in.bytes(StoreId.LENGTH));
            commit = unsigned();
            chain = in.fixed32();
            queries = numbers();
        }
        SortedMap<String, Long> tags = tags((flags & MessageType.RESUME_TAGS) != 0);
        List<DocumentKey> evicted = (flags & MessageType.RESUME_EVICTED) != 0 ? documents() : List.of();
        List<Message.BackfillOffer> backfills = new ArrayList<>();
        if ((flags & MessageType.RESUME_BACKFILLS) != 0) {
            for (int left = in.varint(Limits.LANES); left > 0; left--) {
                backfills.add(interruptedBackfill());
            }
        }
        long droppedCommit = (flags & MessageType.RESUME_DROPPED) != 0 ? unsigned() : 0;
        return new Message.Resume(storeId, commit, chain, queries, tags, evicted, backfills, droppedCommit);
    }

    private Message.BackfillOffer interruptedBackfill() {
        List<Long> queries = numbers();
        long commit = unsigned();
        int flags = in.varint(MessageType.OFFER_DOCUMENT | MessageType.OFFER_CHECKED | MessageType.OFFER_BASELINE);
        DocumentKey document = (flags & MessageType.OFFER_DOCUMENT) != 0
                ? dictionaries().document(in).key()
                : null;
        Message.LaneCheckpoint checkpoint = withOptionalFields(
                new Message.LaneCheckpoint(commit, document, unsigned(), in.fixed32()),
                (flags & MessageType.OFFER_CHECKED) != 0,
                (flags & MessageType.OFFER_BASELINE) != 0);
        return new Message.BackfillOffer(queries, checkpoint, tags(true), needed());
    }

    private Message resumeOk() {
        long revision = unsigned();
        int lane = in.varint(Limits.LANES - 1);
        List<Long> fresh = numbers();
        List<Long> returning = lane > 0 ? numbers() : List.of();
        int resumed = lane > 0 ? in.varint(Limits.LANES) : 0;
        return new Message.ResumeOk(revision, lane, fresh, returning, resumed, unsigned(), unsigned(), unsigned());
    }

    private Message reset() {
        int reason = in.u8();
        if (reason < 1 || reason > Message.Reset.Reason.values().length) {
            throw new ProtocolException("RESET with the unknown reason " + reason);
        }
        int size = listSize(1);
        List<String> collections = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            collections.add(in.text());
        }
        return new Message.Reset(Message.Reset.Reason.values()[reason - 1], collections);
    }

    private Message chunk() {
        int flags = in.u8();
        if ((flags & MessageType.CHUNK_CHECKPOINT) == 0
                && (flags & (MessageType.CHUNK_CHECKED | MessageType.CHUNK_BASELINE)) != 0) {
            throw new ProtocolException("CHUNK with a baseline or a checked position but no checkpoint");
        }
        if ((flags & MessageType.CHUNK_READ_AT) != 0) {
            previousCommit += in.zigzag();
        }
        SortedMap<String, Long> tags = tags((flags & MessageType.HAS_TAGS) != 0);
        Message.LaneCheckpoint checkpoint = (flags & MessageType.CHUNK_CHECKPOINT) != 0 ? checkpoint(flags) : null;
        ByteReader bytes = in.slice(in.count(1));
        int length = bytes.remaining();
        int lane = flags & MessageType.LANE_MASK;
        LaneReader reader = lane(lane);
        List<Message.Entry> entries = reader.feed(bytes);
        return new Message.Chunk(
                lane, reader.sequence(), requireUnsigned(previousCommit), tags, length, entries, checkpoint);
    }

    private LaneReader lane(int lane) {
        return lanes.get(lane, number -> new LaneReader(newDictionaries(), bases(number)));
    }

    private Message reuse() {
        Message.Reuse reuse = ReuseCodec.readReuse(new ByteReader(in.blob()));
        requireUnsigned(reuse.readAt());
        if (reuse.isPiece()) {
            lane(reuse.lane()).expectPiece();
            bases(reuse.lane()).onPieceReused();
        }
        return reuse;
    }

    /**
     * Supplies the piece that the REUSE just read has named, and returns the entries that end in it. A reader that is
     * not given the piece, because it only observes a session, cannot decode the further entries of that lane and omits
     * them.
     */
    public List<Message.Entry> supplyPiece(int lane, ByteReader piece) {
        try {
            return lane(lane).feedPiece(piece);
        } catch (ProtocolException e) {
            throw e;
        } catch (ParseLimitException e) {
            throw ProtocolException.of("REUSE", e);
        } catch (IbidException | IllegalArgumentException e) {
            throw new ProtocolException("malformed REUSE: " + e.getMessage());
        }
    }

    /** Copies the bytes of the entries that have arrived only in part. */
    public List<byte[]> copyPartialEntries() {
        return lanes.from(0).stream()
                .filter(LaneReader::isInsideEntry)
                .map(LaneReader::copyPartial)
                .toList();
    }

    private Message.LaneCheckpoint checkpoint(int flags) {
        Message.ScanPosition sent = positionBefore(previousCommit);
        return withOptionalFields(
                new Message.LaneCheckpoint(sent.commit(), sent.document(), previousCommit, in.fixed32()),
                (flags & MessageType.CHUNK_CHECKED) != 0,
                (flags & MessageType.CHUNK_BASELINE) != 0);
    }

    private Message.LaneCheckpoint withOptionalFields(
            Message.LaneCheckpoint sent, boolean hasChecked, boolean hasBaseline) {
        Message.ScanPosition checked = hasChecked ? positionBefore(sent.commit()) : null;
        long baseline = hasBaseline ? requireUnsigned(sent.commit() - unsigned()) : 0;
        if (checked != null && checked.commit() < baseline) {
            throw new ProtocolException(
                    "a checkpoint that is checked at " + checked.commit() + ", before its baseline " + baseline);
        }
        return new Message.LaneCheckpoint(
                sent.commit(), sent.document(), sent.readAt(), sent.chain(), checked, baseline);
    }

    private Message.ScanPosition positionBefore(long commit) {
        return new Message.ScanPosition(
                requireUnsigned(commit - unsigned()),
                dictionaries().document(in).key());
    }

    private Message cut() {
        int flags = in.varint(
                MessageType.LANE_MASK | MessageType.HAS_TAGS | MessageType.CUT_REVISION | MessageType.CUT_FORGET);
        previousCommit += in.zigzag();
        long commit = requireUnsigned(previousCommit);
        int chain = in.fixed32();
        if ((flags & MessageType.CUT_REVISION) != 0) {
            previousRevision = unsigned();
        }
        if ((flags & MessageType.CUT_FORGET) != 0) {
            previousForgetSeen = unsigned();
        }
        SortedMap<String, Long> tags = tags((flags & MessageType.HAS_TAGS) != 0);
        int backfill = flags & MessageType.LANE_MASK;
        if (backfill > 0) {
            bases(backfill).moveTo(bases(0));
        }
        return new Message.Cut(
                commit,
                chain,
                backfill,
                cutSequence(0),
                backfill == 0 ? 0 : cutSequence(backfill),
                previousRevision,
                previousForgetSeen,
                tags);
    }

    /** A CUT closes all entries that its lanes have carried so far, so it must not fall inside an entry. */
    private long cutSequence(int lane) {
        LaneReader reader = lanes.find(lane);
        if (reader == null) {
            return 0;
        }
        if (reader.isInsideEntry()) {
            throw new ProtocolException("CUT inside an entry of lane " + lane);
        }
        return reader.sequence();
    }

    private List<Message.NeededDocument> needed() {
        int size = listSize(2);
        List<Message.NeededDocument> needed = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            DocumentKey key = dictionaries().document(in).key();
            needed.add(new Message.NeededDocument(key, dictionaries().vector(in)));
        }
        return needed;
    }

    private List<DocumentKey> documents() {
        int size = listSize(1);
        List<DocumentKey> keys = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            keys.add(dictionaries().document(in).key());
        }
        return keys;
    }

    private List<Long> numbers() {
        int size = listSize(1);
        List<Long> numbers = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            numbers.add(unsigned());
        }
        return numbers;
    }

    private SortedMap<String, Long> tags(boolean present) {
        if (!present) {
            return Message.NO_TAGS;
        }
        int size = listSize(9);
        SortedMap<String, Long> tags = new TreeMap<>();
        for (int i = 0; i < size; i++) {
            tags.put(in.text(), in.fixed64());
        }
        return tags;
    }

    private int listSize(int bytesPerItemMin) {
        int size = in.count(bytesPerItemMin);
        if (SyncThreshold.LIST_ITEMS.isExceededBy(size)) {
            throw new ProtocolException(
                    FaultCode.LIMIT,
                    "a list of " + size + " items; " + SyncThreshold.LIST_ITEMS.value() + " are allowed");
        }
        return size;
    }

    private DictionaryReader dictionaries() {
        DictionaryReader current = dictionaries;
        if (current == null) {
            current = newDictionaries();
            dictionaries = current;
        }
        return current;
    }

    private DictionaryReader newDictionaries() {
        if (helloHlc == null) {
            throw new AssertionError("a dictionary before HELLO");
        }
        return new DictionaryReader(helloHlc, budget);
    }

    private boolean flag() {
        return in.varint(1) == 1;
    }

    /** Reads a varint below 2^63. */
    private long unsigned() {
        return requireUnsigned(in.varint());
    }

    private static long requireUnsigned(long number) {
        if (number < 0) {
            throw new ProtocolException("a number beyond 2^63");
        }
        return number;
    }

    private String text(int charsMax) {
        String text = in.text();
        if (text.length() > charsMax) {
            throw new ProtocolException(
                    FaultCode.LIMIT, "a string of " + text.length() + " characters; " + charsMax + " are allowed");
        }
        return text;
    }
}
