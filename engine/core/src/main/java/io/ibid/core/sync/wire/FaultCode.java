package io.ibid.core.sync.wire;

import io.ibid.core.env.ConnectionFailure.Kind;
import java.util.Locale;

/** Why an ERROR ends a session. The code on the wire is the ordinal plus 1. */
public enum FaultCode {
    /** The remote peer broke the protocol. */
    PROTOCOL,
    /** The protocol versions differ, or one peer runs a release that is too old. */
    VERSION,
    /** The database ids differ. */
    DATABASE,
    /** The peer has dialed itself. */
    SELF,
    /** Another link connects the same two peers. */
    DUPLICATE,
    /** A copy of this peer's folder is running. */
    COPY,
    /** The credential is missing or invalid. */
    AUTH,
    /** A rule of the peer denies the connection. */
    DENIED,
    /** The peer has too many connections. */
    CAPACITY,
    /** A size or count exceeds its limit. */
    LIMIT,
    /** The sender has exceeded its credit. */
    CREDIT,
    /** The receiver has asked for the same document too often. */
    NEED,
    /** A temporary condition: reconnect later. */
    BUSY,
    /** This peer is stopping. */
    STOPPING,
    /** The sets of the login have changed, so the device must exchange its token. */
    RIGHTS;

    private static final FaultCode[] CODES = values();

    /** Returns the code for a device whose sets have changed. One that cannot exchange its token must log in again. */
    public static FaultCode ofChangedRights(long capabilities) {
        return (capabilities & Message.Hello.EXCHANGES) != 0 ? RIGHTS : AUTH;
    }

    /** Returns whether the error recurs until a user changes a setting or logs in, so that it deserves a warning. */
    public boolean needsUserAction() {
        return switch (this) {
            case VERSION, DATABASE, SELF, COPY, AUTH -> true;
            case PROTOCOL, DUPLICATE, DENIED, CAPACITY, LIMIT, CREDIT, NEED, BUSY, STOPPING, RIGHTS -> false;
        };
    }

    /** Returns whether the error recurs until a setting is changed. */
    public boolean isMisconfiguration() {
        return needsUserAction() && this != AUTH;
    }

    /** Returns whether the error becomes the remote peer's {@code last_error}. */
    public boolean isShownAsLastError(boolean isFromRemote) {
        return switch (this) {
            case DUPLICATE, STOPPING, RIGHTS -> false;
            case BUSY, VERSION -> true;
            case DATABASE, SELF, COPY, AUTH, PROTOCOL, DENIED, CAPACITY, LIMIT, CREDIT, NEED -> isFromRemote;
        };
    }

    /** Returns whether only a peer that breaks the protocol can cause the error. */
    public boolean isViolation() {
        return switch (this) {
            case PROTOCOL, LIMIT, CREDIT, NEED -> true;
            case VERSION, DATABASE, SELF, DUPLICATE, COPY, AUTH, DENIED, CAPACITY, BUSY, STOPPING, RIGHTS -> false;
        };
    }

    /** Returns whether healthy peers end sessions with this error. */
    public boolean isRoutine() {
        return this == DUPLICATE || this == STOPPING || this == RIGHTS;
    }

    /** Returns the cause as far as the code alone shows it. */
    public Kind failureKind() {
        return switch (this) {
            case PROTOCOL, VERSION, LIMIT, CREDIT, NEED -> Kind.INCOMPATIBLE;
            case DATABASE -> Kind.OTHER_DATABASE;
            case SELF -> Kind.SELF;
            case COPY -> Kind.COPY;
            case AUTH -> Kind.LOGIN_REJECTED;
            case DENIED -> Kind.DENIED;
            case CAPACITY -> Kind.AT_CAPACITY;
            case DUPLICATE, BUSY, STOPPING, RIGHTS -> Kind.OTHER;
        };
    }

    /** Returns the name in docs/internals/sync.md. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    int number() {
        return ordinal() + 1;
    }

    static FaultCode of(int number) {
        if (number < 1 || number > CODES.length) {
            throw new ProtocolException("ERROR with the unknown code " + number);
        }
        return CODES[number - 1];
    }
}
