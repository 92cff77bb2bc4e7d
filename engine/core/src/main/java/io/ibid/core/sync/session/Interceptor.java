package io.ibid.core.sync.session;

import io.ibid.core.store.Writer;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.wire.Message;
import org.jspecify.annotations.Nullable;

/**
 * Stands between the sessions of a database and their connections and writer, so that the simulator can inject faults
 * without a branch in the protocol's code. It sees decoded messages, because frames depend on the dictionaries of the
 * frames before them. Production runs with {@link #NONE}. Loop only.
 */
public interface Interceptor {
    Interceptor NONE = new Interceptor() {};

    /** Returns the message that the session handles in place of the received one, or null to drop it. */
    default @Nullable Message inbound(SessionContext session, Message message) {
        return message;
    }

    /**
     * Returns the message that the session sends in place of this one, or null to drop it. A CHUNK must pass unchanged.
     */
    default @Nullable Message outbound(SessionContext session, Message message) {
        return message;
    }

    /** Returns the writer to which the sessions submit their changes. */
    default Writer wrap(Writer writer) {
        return writer;
    }
}
