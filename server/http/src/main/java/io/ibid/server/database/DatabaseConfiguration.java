package io.ibid.server.database;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.statement.BlockingLocalState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;

/**
 * The operator's configuration of one database, in named sections such as {@code limits}. A feature owns its section,
 * validates it, and has the routes for it. The sections are in the database's local state, so they are replicated and
 * dropped together with the database. They may hold secrets, so only the operator's backups include them. Thread-safe.
 */
public final class DatabaseConfiguration {
    /** The namespace in the local state. */
    public static final String NAMESPACE = "operator_configuration";

    private final BlockingLocalState state;
    private final Map<String, Value.Struct> sections = new ConcurrentHashMap<>();
    private final ReentrantLock changes = new ReentrantLock();

    DatabaseConfiguration(BlockingLocalState state) {
        this.state = state;
        state.list(NAMESPACE).forEach((name, section) -> sections.put(name, (Value.Struct) section));
    }

    /**
     * Returns a section, which is empty until it is set. The instance stays the same until the section is updated, so a
     * reader may cache what it parses.
     */
    public Value.Struct section(String name) {
        return sections.getOrDefault(name, Value.Struct.EMPTY);
    }

    /**
     * Replaces a section durably, and returns the new one. Updates run one at a time.
     *
     * @param change gets the current section, and may throw to leave it as it is
     */
    public Value.Struct update(String name, UnaryOperator<Value.Struct> change) {
        changes.lock();
        try {
            Value.Struct changed = change.apply(section(name));
            state.put(NAMESPACE, name, changed);
            sections.put(name, changed);
            return changed;
        } finally {
            changes.unlock();
        }
    }
}
