package io.ibid;

import java.util.Objects;

/**
 * The provider that verifies the token of a login.
 *
 * @param rawValue the provider's name in the server's configuration
 */
public record DittoAuthenticationProvider(String rawValue) {
    private static final String DEVELOPMENT = "__playgroundProvider";

    public DittoAuthenticationProvider {
        Objects.requireNonNull(rawValue, "rawValue");
    }

    /** Returns the provider of development tokens. */
    public static DittoAuthenticationProvider development() {
        return new DittoAuthenticationProvider(DEVELOPMENT);
    }

    /** Returns the provider with this name in the server's configuration. */
    public static DittoAuthenticationProvider custom(String name) {
        return new DittoAuthenticationProvider(name);
    }

    /** Returns the provider's name in the server's configuration. */
    public String getRawValue() {
        return rawValue;
    }

    /** Returns the provider's name. */
    @Override
    public String toString() {
        return rawValue;
    }
}
