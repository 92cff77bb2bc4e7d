package io.ibid.server.routing;

import io.ibid.peer.runtime.statement.Caller;
import java.util.Locale;

/** What a credential may do. Each role includes the ones before it. */
public enum Role {
    /** No credential. A route with this role is open to everybody. */
    NONE,
    /** Reads documents. */
    READ,
    /** Reads and writes documents. */
    WRITE,
    /** Administers one database: its indexes, settings and keys. */
    ADMIN,
    /** The key of {@code --api-key}, or the generated one. It administers every database, and the server. */
    OPERATOR;

    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }

    /** The name in commands, JSON and messages. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** As whom this role runs statements. */
    public Caller caller() {
        return switch (this) {
            case NONE -> throw new IllegalStateException("a request without a credential cannot run statements");
            case READ -> Caller.HTTP_READONLY;
            case WRITE -> Caller.HTTP_READWRITE;
            case ADMIN, OPERATOR -> Caller.HTTP_ADMIN;
        };
    }
}
