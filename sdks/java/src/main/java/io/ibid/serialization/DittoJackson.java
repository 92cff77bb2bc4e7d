package io.ibid.serialization;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ibid.peer.sdk.UserObjects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Configures the Jackson mapper that converts arguments and results, for all databases of the process. */
public final class DittoJackson {

    private DittoJackson() {}

    /**
     * Adds the application's modules and settings to those of the SDK, and replaces an earlier configuration. They apply
     * to a value wherever it stands, also as a bare argument. Call this before the first statement.
     *
     * @param settings for example {@code mapper -> mapper.addModule(new MoneyModule())}; null restores the defaults
     */
    public static void configure(@Nullable Consumer<JsonMapper.Builder> settings) {
        UserObjects.configure(settings);
    }
}
