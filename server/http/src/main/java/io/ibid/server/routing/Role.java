package io.ibid.server.routing;

import io.ibid.runtime.statement.AccessRule;
import io.ibid.runtime.statement.Caller;
import java.util.Locale;

/** What a credential may do. Each role includes the ones before it. */
public enum Role {
    /** No credential. A route with this role is open to all clients. */
    NONE,
    /** Reads documents. */
    READ,
    /** Reads and writes documents. */
    WRITE,
    /** Administers one database: its indexes, settings and keys. */
    ADMIN,
    /** The key of {@code --api-key}, or the generated one. It administers every database, and the server. */
    OPERATOR;

    /** Returns the lowest role that a rule accepts. */
    public static Role of(AccessRule rule) {
        return switch (rule) {
            case NONE -> NONE;
            case READ, READ_ALL, DIAGNOSTICS -> READ;
            case WRITE, WRITE_SOME -> WRITE;
            case ADMIN -> ADMIN;
            case OPERATOR -> OPERATOR;
        };
    }

    /** Returns the weakest rule that needs this role. */
    AccessRule rule() {
        return AccessRule.valueOf(name());
    }

    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }

    /** Returns the role's name in commands, JSON and messages. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the caller as which this role runs statements. */
    public Caller caller() {
        return switch (this) {
            case NONE -> throw new IllegalStateException("a request without a credential cannot run statements");
            case READ -> Caller.HTTP_READONLY;
            case WRITE -> Caller.HTTP_READWRITE;
            case ADMIN, OPERATOR -> Caller.HTTP_ADMIN;
        };
    }
}
