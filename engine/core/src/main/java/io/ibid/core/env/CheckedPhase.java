package io.ibid.core.env;

import org.slf4j.Logger;

/**
 * A phase of a state machine that knows which phases may follow it. Its owner writes
 * {@code phase = phase.transitionTo(NEXT, this)}.
 */
public interface CheckedPhase<P extends CheckedPhase<P>> {
    Logger LOG = Logs.of(CheckedPhase.class);

    boolean canBecome(P next);

    /** Returns the name for logs. A phase that is a record is named like a constant of an enum, without its data. */
    default String name() {
        StringBuilder name = new StringBuilder();
        for (char letter : getClass().getSimpleName().toCharArray()) {
            name.append(Character.isUpperCase(letter) && name.length() > 0 ? "_" : "")
                    .append(Character.toUpperCase(letter));
        }
        return name.toString();
    }

    /**
     * Whether the machine changes its phase with every change that syncs, or a session has thousands of such machines.
     * Such transitions are logged at TRACE, because DEBUG goes to the log files.
     */
    default boolean isOnHotPath() {
        return false;
    }

    /**
     * Checks and logs the transition, and returns the next phase.
     *
     * @param owner the state machine, whose {@code toString} goes into the log and into the error
     * @throws AssertionError if the transition is illegal, which is a bug here and never the remote peer's fault
     */
    default P transitionTo(P next, Object owner) {
        if (!canBecome(next)) {
            throw new AssertionError("illegal transition from " + name() + " to " + next.name() + ": " + owner);
        }
        if (!isOnHotPath()) {
            LOG.debug("{} -> {}", owner, next.name());
        } else if (LOG.isTraceEnabled()) {
            LOG.trace("{} -> {}", owner, next.name());
        }
        return next;
    }
}
