package io.ibid.spring;

import static io.ibid.spring.IbidProperties.require;

import io.ibid.core.settings.Catalogue;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.peer.sdk.PlainValues;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts the properties {@code ibid.settings.*} into system parameters. A dot may be part of a parameter's name, because
 * Spring gives the variable IBID_SETTINGS_A_B the key a.b. After the name of an object, it begins a field.
 */
final class SettingProperties {
    private SettingProperties() {}

    static Map<String, @Nullable Object> parse(Map<String, String> properties) {
        Map<String, @Nullable Object> parameters = new HashMap<>();
        Map<String, Map<String, String>> objects = new TreeMap<>();
        properties.forEach((key, text) -> {
            int end = endOfObjectName(key);
            if (end < 0) {
                parameters.put(nameOf(key), valueOf(text));
            } else {
                objects.computeIfAbsent(nameOf(key.substring(0, end)), name -> new TreeMap<>())
                        .put(key.substring(end + 1), text);
            }
        });
        objects.forEach((name, fields) -> {
            require(
                    !parameters.containsKey(name),
                    "ibid.settings." + name + " is set as a whole and by its fields; remove one");
            Map<String, @Nullable Object> object = new HashMap<>();
            fields.forEach((field, text) -> object.put(field, valueOf(text)));
            parameters.put(name, object);
        });
        return parameters;
    }

    /** Returns the position of the dot after the name of a parameter that is an object, or -1. */
    private static int endOfObjectName(String key) {
        int dot = key.indexOf('.');
        while (dot >= 0 && !isObject(nameOf(key.substring(0, dot)))) {
            dot = key.indexOf('.', dot + 1);
        }
        return dot;
    }

    private static boolean isObject(String name) {
        return Catalogue.all().stream()
                .anyMatch(parameter -> parameter.name().equals(name) && parameter.standard() instanceof Value.Struct);
    }

    private static String nameOf(String key) {
        return key.replaceAll("[-.]", "_").toLowerCase(Locale.ROOT);
    }

    private static @Nullable Object valueOf(String text) {
        try {
            return PlainValues.of(PlainValues.parseJson(text));
        } catch (MalformedException notJson) {
            return text;
        }
    }
}
