package io.ibid.web.tabs;

import io.ibid.core.database.Database;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps what ALTER SYSTEM has set for as long as any tab has the database open. Every client holds a copy of the
 * changes, and brings it to a new leader with its first call. For each parameter the highest version wins.
 */
final class SharedSettings implements Settings {
    private static final Logger LOG = Logs.of(SharedSettings.class);

    private final Database database;
    private final Clock clock;
    private final Set<Call> watches = new LinkedHashSet<>();

    /** {@code {version, value}} by parameter. A reset has no value. */
    private final Map<String, Value.Struct> changes = new HashMap<>();

    SharedSettings(Database database, Clock clock) {
        this.database = database;
        this.clock = clock;
    }

    /**
     * Registers a client, and merges its copy. The copy travels as bytes in both directions, because JavaScript would
     * turn 1.0 into 1.
     */
    void watch(Call call) {
        watches.add(call);
        call.onCancel(() -> watches.remove(call));
        merge(call.arguments().get("changes"));
    }

    Value copy() {
        return new Value.Binary(Cbor.encode(Value.Struct.of(changes)));
    }

    /** Applies the changes of a {@link #copy} that are newer than this leader's. */
    void merge(Value encoded) {
        if (encoded instanceof Value.Binary cbor && Cbor.decode(cbor.bytes()) instanceof Value.Struct copy) {
            for (int i = 0; i < copy.size(); i++) {
                restore(copy.name(i), (Value.Struct) copy.value(i));
            }
        }
        if (!changes.isEmpty()) {
            publish();
        }
    }

    private void restore(String name, Value.Struct change) {
        if (versionOf(change) <= versionOf(changes.get(name))) {
            return;
        }
        changes.put(name, change);
        try {
            if (change.get("value") instanceof Value.Missing) {
                database.parameters().reset(name);
            } else {
                database.parameters().set(name, change.get("value"));
            }
        } catch (IbidException e) {
            LOG.warn("A tab of another version has set a parameter that this one rejects: {}", e.getMessage());
        }
    }

    private static long versionOf(Value.@Nullable Struct change) {
        return change != null && change.get("version") instanceof Value.Int version ? version.value() : 0;
    }

    private void note(String name, Value.Struct change) {
        changes.put(name, change.with("version", Value.of(Math.max(clock.wallMs(), versionOf(changes.get(name)) + 1))));
    }

    private void publish() {
        database.parametersChanged();
        Value copy = copy();
        watches.forEach(watch -> watch.emit(copy));
    }

    @Override
    public Setting set(String name, Value value) {
        Setting setting = database.parameters().set(name, value);
        note(setting.name(), Value.Struct.EMPTY.with("value", value));
        publish();
        return setting;
    }

    @Override
    public Setting reset(String name) {
        Setting setting = database.parameters().reset(name);
        note(setting.name(), Value.Struct.EMPTY);
        publish();
        return setting;
    }

    @Override
    public List<Setting> resetAll() {
        List<Setting> settings = database.parameters().resetAll();
        settings.forEach(setting -> note(setting.name(), Value.Struct.EMPTY));
        publish();
        return settings;
    }

    @Override
    public Setting show(String name) {
        return database.parameters().show(name);
    }

    @Override
    public List<Setting> showAll() {
        return database.parameters().showAll();
    }
}
