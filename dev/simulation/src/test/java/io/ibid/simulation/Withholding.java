package io.ibid.simulation;

import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Holds back the outgoing messages of one kind, as a slow disk or a busy loop would. */
final class Withholding implements Interceptor {

    private final List<Runnable> held = new ArrayList<>();
    private Predicate<Message> isHeld = message -> false;

    /** Must be created before the peer starts. */
    Withholding(SimulatedPeer peer) {
        peer.interceptor = () -> this;
    }

    void hold(Predicate<Message> messages) {
        isHeld = messages;
    }

    /** Sends the withheld messages, and withholds no further ones. */
    void release() {
        isHeld = message -> false;
        held.forEach(Runnable::run);
        held.clear();
    }

    @Override
    public @Nullable Message outbound(SessionContext session, Message message) {
        if (!isHeld.test(message)) {
            return message;
        }
        held.add(() -> session.event(() -> session.send(message)));
        return null;
    }
}
