package io.ibid.core.settings;

import io.ibid.core.value.Value;
import java.util.Locale;

/**
 * One system parameter.
 *
 * @param name in lower case
 * @param domain the values that it takes
 * @param standard its default on a peer
 * @param serverStandard its default on a server
 * @param <T> the type that its readers get
 */
public record Parameter<T>(String name, Domain<T> domain, Value standard, Value serverStandard, Effect effect) {

    /** The prefix of all environment variables for parameters. */
    static final String VARIABLE_PREFIX = "DITTO_";

    /** Returns the name of the parameter's environment variable. */
    public String variable() {
        return VARIABLE_PREFIX + name.toUpperCase(Locale.ROOT);
    }

    /** Returns a description of the values that the parameter takes. */
    public String values() {
        return domain.text();
    }
}
