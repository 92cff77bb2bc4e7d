package io.ibid.core.sync.wire;

import org.jspecify.annotations.Nullable;

/** The first byte of each message, and the flags in the bytes that follow. */
enum MessageType {
    HELLO(1),
    SUBS(2),
    RESUME(3),
    RESUME_OK(4),
    RESET(5),
    RECON(6),
    HELD(7),
    CHUNK(8),
    CUT(9),
    ACK(10),
    NEED(11),
    FORGET(12),
    CREDIT(13),
    MODE(14),
    PING(15),
    ERROR(16),
    REFUSED(129),
    SET_ASIDE(130),
    STAGED(138),
    REUSE(139),
    RENEW(149),
    SETS(150),
    PERMIT(155),
    RIGHTS_QUESTION(156),
    RIGHTS_CHANGED(157);

    /** Unknown types from this number on are skipped, so their body must be one blob. */
    static final int SKIPPABLE_FROM = 0x80;

    /** Peer metadata after HELLO, for the application that approves the connection. Sessions skip it. */
    static final int INTRODUCTION = 0x80;

    /** Receiver: the bytes of {@link EntryBase}s that it wants to keep for one lane at most. */
    static final int BASES_LIMIT = 141;

    /** Sender: how many of the live lane's newest bases both ends keep. */
    static final int KEPT_BASES = 142;

    /** The {@link LinkTerms}, after HELLO and the introduction. They are read together with HELLO. */
    static final int LINK_TERMS = 0x88;

    /**
     * By how much a peer with very many sessions stretches the keepalive interval. Only a hint, so it is not a
     * {@link Message}.
     */
    static final int KEEPALIVE_FACTOR = 0x89;

    /** Whether the peer runs in the background profile. A hint like {@link #KEEPALIVE_FACTOR}. */
    static final int BACKGROUND = 0x8c;

    static final int RESUME_TOKEN = 0x01;
    static final int RESUME_TAGS = 0x02;
    static final int RESUME_EVICTED = 0x04;
    static final int RESUME_BACKFILLS = 0x08;
    static final int RESUME_DROPPED = 0x10;

    static final int OFFER_DOCUMENT = 0x01;
    static final int OFFER_CHECKED = 0x02;
    static final int OFFER_BASELINE = 0x04;

    static final int LANE_MASK = 0x07;
    static final int HAS_TAGS = 0x08;
    static final int CHUNK_READ_AT = 0x10;
    static final int CHUNK_CHECKPOINT = 0x20;
    static final int CHUNK_CHECKED = 0x40;
    static final int CHUNK_BASELINE = 0x80;
    static final int CUT_REVISION = 0x10;
    static final int CUT_FORGET = 0x20;

    private static final @Nullable MessageType[] BY_NUMBER = new MessageType[256];

    static {
        for (MessageType type : values()) {
            BY_NUMBER[type.number] = type;
        }
    }

    private final int number;

    MessageType(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    /** Returns null for an unknown type that is to be skipped. */
    static @Nullable MessageType of(int number) {
        MessageType type = BY_NUMBER[number];
        if (type == null && number < SKIPPABLE_FROM) {
            throw new ProtocolException("a message of the unknown type " + number);
        }
        return type;
    }

    static MessageType of(Message message) {
        return switch (message) {
            case Message.Hello m -> HELLO;
            case Message.Subs m -> SUBS;
            case Message.Resume m -> RESUME;
            case Message.ResumeOk m -> RESUME_OK;
            case Message.Reset m -> RESET;
            case Message.Recon m -> RECON;
            case Message.Held m -> HELD;
            case Message.Chunk m -> CHUNK;
            case Message.Cut m -> CUT;
            case Message.Ack m -> ACK;
            case Message.Need m -> NEED;
            case Message.Forget m -> FORGET;
            case Message.Credit m -> CREDIT;
            case Message.Mode m -> MODE;
            case Message.Ping m -> PING;
            case Message.Fault m -> ERROR;
            case Message.Refused m -> REFUSED;
            case Message.SetAside m -> SET_ASIDE;
            case Message.Staged m -> STAGED;
            case Message.Reuse m -> REUSE;
            case Message.Renew m -> RENEW;
            case Message.Sets m -> SETS;
            case Message.Permit m -> PERMIT;
            case Message.RightsQuestion m -> RIGHTS_QUESTION;
            case Message.RightsChanged m -> RIGHTS_CHANGED;
        };
    }
}
