package io.ibid.core.settings;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.NearestName;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of one open database. Thread-safe: the present values are one immutable object that is replaced as a
 * whole, so a reader that calls {@link #current} once never sees half of a change.
 */
public final class Parameters implements Settings {
    private final boolean server;
    private final ParameterValues initial;
    private final AtomicReference<ParameterValues> current;

    /** Creates the parameters of a database whose configuration sets none. */
    public Parameters(boolean server, Map<String, String> environment) {
        this(server, environment, Value.Struct.EMPTY);
    }

    /**
     * Creates the parameters at the start of a database.
     *
     * @param server whether a server's defaults apply
     * @param environment the environment's variables; those named {@code DITTO_} and a parameter in capitals are read,
     *     as JSON where they are JSON, and otherwise as strings
     * @param configured values by parameter name, in any case; they win over the environment
     * @throws IbidException {@code validation/invalid} naming the variable or parameter, for an unknown name or an
     *     invalid value
     */
    public Parameters(boolean server, Map<String, String> environment, Value.Struct configured) {
        this.server = server;
        TreeMap<String, Value> values = new TreeMap<>();
        for (Parameter<?> parameter : Catalogue.all()) {
            String text = environment.get(parameter.variable());
            values.put(
                    parameter.name(),
                    text != null
                            ? fromEnvironment(parameter, text)
                            : server ? parameter.serverStandard() : parameter.standard());
        }
        values.putAll(fromConfiguration(configured));
        initial = new ParameterValues(values);
        current = new AtomicReference<>(initial);
    }

    private static Map<String, Value> fromConfiguration(Value.Struct configured) {
        TreeMap<String, Value> values = new TreeMap<>();
        try {
            for (int i = 0; i < configured.size(); i++) {
                String name = configured.name(i).toLowerCase(Locale.ROOT);
                if (values.put(name, known(name).domain().accept(name, configured.value(i))) != null) {
                    throw new IbidException(ErrorCode.VALIDATION, name + " is set twice, in different cases");
                }
            }
        } catch (IbidException refused) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "The system parameters of the configuration cannot be used: " + refused.getMessage(),
                    refused);
        }
        return values;
    }

    /**
     * Returns the warnings that ALTER SYSTEM would give for these values. Throws the same errors as the constructor.
     */
    public static List<String> warnings(Value.Struct configured) {
        return fromConfiguration(configured).entrySet().stream()
                .map(entry -> warning(known(entry.getKey()), entry.getValue()))
                .filter(Objects::nonNull)
                .toList();
    }

    private static @Nullable String warning(Parameter<?> parameter, Value accepted) {
        return parameter.effect() == Effect.NONE
                ? parameter.name() + " has no effect in this version"
                : parameter.domain().warning(accepted);
    }

    private static Value fromEnvironment(Parameter<?> parameter, String text) {
        try {
            return parameter.domain().accept(parameter.name(), json(text));
        } catch (IbidException refused) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "Invalid value in the environment variable " + parameter.variable() + ": " + refused.getMessage(),
                    refused);
        }
    }

    private static Value json(String text) {
        try {
            return Json.parse(text);
        } catch (MalformedException noJson) {
            return Value.of(text);
        }
    }

    /** Returns the present values. This is the same object as long as nothing changes. */
    public ParameterValues current() {
        return Objects.requireNonNull(current.get());
    }

    /**
     * Whether {@link #set} would put the value into force, rather than only warn. Throws the same errors as that
     * method.
     */
    public static boolean isSettable(String name, Value value) {
        Parameter<?> parameter = known(name);
        parameter.domain().accept(name, value);
        return parameter.effect() != Effect.AT_START;
    }

    @Override
    public Setting set(String name, Value value) {
        Parameter<?> parameter = known(name);
        Value accepted = parameter.domain().accept(name, value);
        return switch (parameter.effect()) {
            case AT_START ->
                new Setting(
                        name,
                        current().shown(name),
                        name + " is read only at startup: set the environment variable " + parameter.variable()
                                + ", or systemParameters in the DittoConfig");
            case AT_ONCE, NONE -> changed(parameter, accepted, warning(parameter, accepted));
        };
    }

    @Override
    public Setting reset(String name) {
        Parameter<?> parameter = known(name);
        return changed(parameter, initial.shown(name), null);
    }

    private Setting changed(Parameter<?> parameter, Value value, @Nullable String warning) {
        current.updateAndGet(values -> values.with(parameter.name(), value));
        return new Setting(parameter.name(), value, warning);
    }

    @Override
    public List<Setting> resetAll() {
        current.set(initial);
        return showAll();
    }

    @Override
    public Setting show(String name) {
        return new Setting(known(name).name(), current().shown(name), null);
    }

    @Override
    public List<Setting> showAll() {
        ParameterValues values = current();
        List<Setting> all = new ArrayList<>();
        for (Parameter<?> parameter : Catalogue.all()) {
            all.add(new Setting(parameter.name(), values.shown(parameter.name()), null));
        }
        return all;
    }

    /** Returns the parameters whose value differs from the default, with their values. */
    public List<Setting> notStandard() {
        List<Setting> changed = new ArrayList<>();
        for (Parameter<?> parameter : Catalogue.all()) {
            Value standard = server ? parameter.serverStandard() : parameter.standard();
            Value value = current().shown(parameter.name());
            if (!value.equals(standard)) {
                changed.add(new Setting(parameter.name(), value, null));
            }
        }
        return changed;
    }

    private static Parameter<?> known(String name) {
        Parameter<?> parameter = Catalogue.find(name);
        if (parameter == null) {
            String nearest = NearestName.resembling(name, Catalogue.names());
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    "unknown parameter '" + name + "'"
                            + (nearest.isEmpty() ? "" : ", did you mean '" + nearest + "'?"));
        }
        return parameter;
    }
}
