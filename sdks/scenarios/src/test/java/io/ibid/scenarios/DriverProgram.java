package io.ibid.scenarios;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * How to start a driver.
 *
 * @param words the program and its arguments
 * @param environment variables in addition to those of the tests
 * @param pathNames returns the name by which the driver knows a file of this machine
 */
public record DriverProgram(List<String> words, Map<String, String> environment, Function<Path, String> pathNames) {
    public DriverProgram(List<String> words, Map<String, String> environment) {
        this(words, environment, Path::toString);
    }

    /** Returns this program with one more variable. */
    public DriverProgram with(String variable, String value) {
        Map<String, String> more = new HashMap<>(environment);
        more.put(variable, value);
        return new DriverProgram(words, more, pathNames);
    }
}
