package io.ibid.core.settings;

import io.ibid.core.value.Value;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The values of all parameters at one moment. Immutable. */
public final class ParameterValues {
    private final TreeMap<String, Value> shown;
    /** The converted values, so that a read converts nothing. */
    private final Map<String, Object> read = new LinkedHashMap<>();

    /** Takes ownership of the map. Each value must have been accepted by its parameter's domain. */
    ParameterValues(TreeMap<String, Value> shown) {
        this(shown, null);
    }

    /** @param former supplies the converted values that have not changed, so that a schema is not parsed again */
    private ParameterValues(TreeMap<String, Value> shown, @Nullable ParameterValues former) {
        this.shown = shown;
        for (Parameter<?> parameter : Catalogue.all()) {
            Value value = shown(parameter.name());
            read.put(
                    parameter.name(),
                    former != null && former.shown(parameter.name()).equals(value)
                            ? former.get(parameter)
                            : parameter.domain().read(value));
        }
    }

    ParameterValues with(String name, Value value) {
        TreeMap<String, Value> changed = new TreeMap<>(shown);
        changed.put(name, value);
        return new ParameterValues(changed, this);
    }

    /** Returns the value as statements show it. */
    Value shown(String name) {
        Value value = shown.get(name);
        if (value == null) {
            throw new AssertionError(name + " is no parameter");
        }
        return value;
    }

    /** Returns the value of one parameter. */
    public <T> T get(Parameter<T> parameter) {
        @SuppressWarnings("unchecked") // put there by the parameter's own domain
        T value = (T) read.get(parameter.name());
        if (value == null) {
            throw new AssertionError(parameter.name() + " is no parameter");
        }
        return value;
    }

    /** Whether {@code power_profile} is {@code BACKGROUND}. */
    public boolean isInBackground() {
        return get(Catalogue.POWER_PROFILE).equals("BACKGROUND");
    }
}
