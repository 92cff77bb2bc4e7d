package io.ibid.peer.runtime.statement;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.settings.DittoParameters;
import io.ibid.core.settings.Parameters;
import io.ibid.core.store.LocalState;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * A server's system parameters. A value that ALTER SYSTEM sets is stored before it takes effect. At later starts it
 * overrides the environment and the configuration, until it is reset. Any thread but the loop's.
 */
public final class StoredSettings implements Settings {
    private static final Logger LOG = Logs.of(StoredSettings.class);

    /** The namespace in the local state, which has each value under its parameter's name. */
    public static final String NAMESPACE = "settings";

    private static final int LOGGED_CHARACTERS_MAX = 200;

    private final Parameters parameters;
    private final BlockingLocalState state;

    /** Makes changes take effect in the order in which they were stored. */
    private final ReentrantLock changing = new ReentrantLock();

    public StoredSettings(Parameters parameters, BlockingLocalState state) {
        this.parameters = parameters;
        this.state = state;
    }

    /**
     * Applies the stored values while the database opens. A value that this version rejects is ignored, and stays
     * stored.
     */
    public static void load(String databaseId, Parameters parameters, LocalState state) {
        state.list(NAMESPACE).forEach((name, value) -> {
            try {
                apply(databaseId, parameters, name, value);
            } catch (IbidException refused) {
                LOG.warn(
                        "Ignoring the stored setting {} of the database {}: {}. ALTER SYSTEM RESET ALL removes all stored settings",
                        name,
                        databaseId,
                        refused.getMessage());
            }
        });
    }

    private static void apply(String databaseId, Parameters parameters, String name, Value value) {
        Value configured = parameters.show(name).value();
        boolean isConfigured = parameters.notStandard().stream()
                .anyMatch(setting -> setting.name().equals(name));
        Setting stored = parameters.set(name, value);
        if (stored.warning() != null) {
            LOG.warn("The stored setting {} of the database {}: {}", name, databaseId, stored.warning());
        }
        if (isConfigured && !stored.value().equals(configured)) {
            LOG.warn(
                    "{} is {} in the database {}, as ALTER SYSTEM has set it, and not the configured {}. ALTER SYSTEM RESET {} returns to that",
                    name,
                    describe(stored.value()),
                    databaseId,
                    describe(configured),
                    name);
        }
    }

    /** Returns the beginning of a value for the log, since a schema may have 256 KiB. */
    private static String describe(Value value) {
        String json = Json.write(value);
        return json.codePointCount(0, json.length()) <= LOGGED_CHARACTERS_MAX
                ? json
                : json.substring(0, json.offsetByCodePoints(0, LOGGED_CHARACTERS_MAX)) + "…";
    }

    @Override
    public Setting set(String name, Value value) {
        if (!Parameters.isSettable(name, value)) {
            return parameters.set(name, value); // changes nothing, and says why
        }

        return change(() -> {
            state.put(NAMESPACE, DittoParameters.currentName(name), value);
            return parameters.set(name, value);
        });
    }

    @Override
    public Setting reset(String name) {
        return change(() -> {
            state.remove(
                    NAMESPACE, DittoParameters.currentName(parameters.show(name).name()));
            return parameters.reset(name);
        });
    }

    @Override
    public List<Setting> resetAll() {
        return change(() -> {
            LocalState.Update removals = new LocalState.Update();
            state.list(NAMESPACE).keySet().forEach(name -> removals.remove(NAMESPACE, name));
            state.update(removals);
            return parameters.resetAll();
        });
    }

    private <T> T change(Supplier<T> change) {
        changing.lock();
        try {
            return change.get();
        } finally {
            changing.unlock();
        }
    }

    @Override
    public Setting show(String name) {
        return parameters.show(name);
    }

    @Override
    public List<Setting> showAll() {
        return parameters.showAll();
    }
}
