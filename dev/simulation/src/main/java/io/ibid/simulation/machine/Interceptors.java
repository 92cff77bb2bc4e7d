package io.ibid.simulation.machine;

import io.ibid.core.store.Writer;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes each message and the writer through several interceptors, in order. */
record Interceptors(List<Interceptor> all) implements Interceptor {

    @Override
    public @Nullable Message inbound(SessionContext session, Message message) {
        Message passed = message;
        for (int i = 0; i < all.size() && passed != null; i++) {
            passed = all.get(i).inbound(session, passed);
        }
        return passed;
    }

    @Override
    public @Nullable Message outbound(SessionContext session, Message message) {
        Message passed = message;
        for (int i = 0; i < all.size() && passed != null; i++) {
            passed = all.get(i).outbound(session, passed);
        }
        return passed;
    }

    @Override
    public Writer wrap(Writer writer) {
        Writer wrapped = writer;
        for (Interceptor each : all) {
            wrapped = each.wrap(wrapped);
        }
        return wrapped;
    }
}
