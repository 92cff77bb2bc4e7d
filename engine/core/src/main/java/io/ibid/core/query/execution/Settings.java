package io.ibid.core.query.execution;

import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The system parameters, for ALTER SYSTEM and SHOW. Names are passed in lower case. An unknown name, a wrong type or a
 * value out of bounds throws an {@link io.ibid.core.error.IbidException} with {@code query/evaluation} and the bare
 * message, and the old value stays. For an unknown name, the message suggests the nearest one.
 */
public interface Settings {

    /** Sets a parameter, and returns the value that is now in force. */
    Setting set(String name, Value value);

    /** Sets a parameter to its default. */
    Setting reset(String name);

    /** Sets all parameters to their defaults and lists them. */
    List<Setting> resetAll();

    Setting show(String name);

    /** Returns all parameters, sorted by name. */
    List<Setting> showAll();

    /**
     * A parameter and its value.
     *
     * @param warning a remark on the last change, such as that it takes effect at the next start
     */
    record Setting(String name, Value value, @Nullable String warning) {}
}
