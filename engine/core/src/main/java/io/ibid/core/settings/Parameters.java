package io.ibid.core.settings;

import io.ibid.core.env.Logs;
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
import org.slf4j.Logger;

/**
 * The parameters of one open database. Thread-safe: the present values are one immutable object that is replaced as a
 * whole, so a reader that calls {@link #current} once never sees half of a change.
 */
public final class Parameters implements Settings {
    private static final Logger LOG = Logs.of(Parameters.class);

    private final boolean server;
    private final Map<String, Value> configured;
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
            values.put(parameter.name(), server ? parameter.serverStandard() : parameter.standard());
        }
        // In sorted order, the current name of a parameter follows its older name, and so wins.
        new TreeMap<>(environment).forEach((variable, text) -> readVariable(variable, text, values));
        this.configured = fromConfiguration(configured);
        this.configured.forEach((name, value) -> keep(name, value, values));
        initial = new ParameterValues(values);
        current = new AtomicReference<>(initial);
    }

    /** Returns whether the database's configuration sets the parameter. */
    public boolean isConfigured(Parameter<?> parameter) {
        return configured.containsKey(parameter.name());
    }

    private static Map<String, Value> fromConfiguration(Value.Struct configured) {
        TreeMap<String, Value> values = new TreeMap<>();
        try {
            for (int i = 0; i < configured.size(); i++) {
                String name = configured.name(i).toLowerCase(Locale.ROOT);
                if (values.put(name, accept(name, configured.value(i))) != null) {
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
        List<String> warnings = new ArrayList<>();
        fromConfiguration(configured).forEach((parameter, value) -> {
            String warning = warning(parameter, value);
            if (warning != null) {
                warnings.add(warning);
            }
        });
        return warnings;
    }

    /** Validates a value, and returns it in the form in which it is kept and shown. */
    private static Value accept(String name, Value given) {
        DittoParameters.requireHarmless(name, given);
        return known(name).domain().accept(name, given);
    }

    /** Puts an accepted value under its parameter's current name, unless the parameter is ignored. */
    private static void keep(String name, Value accepted, Map<String, Value> values) {
        if (!DittoParameters.isIgnored(name)) {
            values.put(DittoParameters.currentName(name), accepted);
        }
    }

    private static @Nullable String warning(String name, Value accepted) {
        Parameter<?> parameter = known(name);
        if (!parameter.name().equals(name)) {
            return name + " is an older name of " + parameter.name();
        }
        return parameter.effect() == Effect.NONE
                ? parameter.name() + " has no effect in this version"
                : parameter.domain().warning(accepted);
    }

    /** Reads a variable that names a parameter. Other variables, also with the prefix, belong to the app. */
    private static void readVariable(String variable, String text, Map<String, Value> values) {
        if (!variable.startsWith(Parameter.VARIABLE_PREFIX) || !variable.equals(variable.toUpperCase(Locale.ROOT))) {
            return;
        }
        String name = variable.substring(Parameter.VARIABLE_PREFIX.length()).toLowerCase(Locale.ROOT);
        if (find(name) == null) {
            return;
        }
        try {
            Value accepted = accept(name, parseValue(text));
            keep(name, accepted, values);
            String warning = warning(name, accepted);
            if (warning != null) {
                LOG.warn("The environment variable {}: {}", variable, warning);
            }
        } catch (IbidException refused) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "Invalid value in the environment variable " + variable + ": " + refused.getMessage(),
                    refused);
        }
    }

    /** Reads a value as JSON where it is JSON, and otherwise as a string. A boolean may have capitals, as in YAML. */
    public static Value parseValue(String text) {
        if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
            return Value.of(text.equalsIgnoreCase("true"));
        }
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
        accept(name, value);
        return known(name).effect() != Effect.AT_START && !DittoParameters.isIgnored(name);
    }

    @Override
    public Setting set(String name, Value value) {
        Parameter<?> parameter = known(name);
        Value accepted = accept(name, value);
        return switch (parameter.effect()) {
            case AT_START ->
                new Setting(
                        name,
                        current().shown(name),
                        name + " is read only at startup: set the environment variable " + parameter.variable()
                                + ", or systemParameters in the DittoConfig");
            case AT_ONCE, NONE -> changed(name, accepted, warning(name, accepted));
        };
    }

    @Override
    public Setting reset(String name) {
        return changed(name, shown(initial, name), null);
    }

    private Setting changed(String name, Value value, @Nullable String warning) {
        if (!DittoParameters.isIgnored(name)) {
            current.updateAndGet(values -> values.with(DittoParameters.currentName(name), value));
        }
        return new Setting(name, value, warning);
    }

    private static Value shown(ParameterValues values, String name) {
        return DittoParameters.isIgnored(name)
                ? Value.NULL
                : values.shown(known(name).name());
    }

    @Override
    public List<Setting> resetAll() {
        current.set(initial);
        return showAll();
    }

    @Override
    public Setting show(String name) {
        return new Setting(
                name, shown(current(), name), DittoParameters.isIgnored(name) ? warning(name, Value.NULL) : null);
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

    private static @Nullable Parameter<?> find(String name) {
        return DittoParameters.isIgnored(name)
                ? new Parameter<>(name, Domain.Any.ONLY, Value.NULL, Value.NULL, Effect.NONE)
                : Catalogue.find(DittoParameters.currentName(name));
    }

    private static Parameter<?> known(String name) {
        Parameter<?> parameter = find(name);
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
