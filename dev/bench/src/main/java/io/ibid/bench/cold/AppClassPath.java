package io.ibid.bench.cold;

import io.ibid.bench.BenchmarkFailure;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The class path of an {@link App}: the SDK and its dependencies. The benchmarks' own class path also has the server's
 * hundred libraries, and a new JVM needs a tenth of a second or more to open them.
 */
final class AppClassPath {
    /** One class of each jar. */
    private static final List<String> CLASSES = List.of(
            App.class.getName(),
            "io.ibid.peer.rocksdb.RocksEngine",
            "io.ibid.Ditto",
            "io.ibid.peer.runtime.OpenDatabase",
            "io.ibid.runtime.Engine",
            "io.ibid.core.database.Database",
            "org.slf4j.Logger",
            "com.fasterxml.jackson.databind.ObjectMapper",
            "com.fasterxml.jackson.annotation.JsonProperty",
            "com.fasterxml.jackson.core.JsonParser",
            "com.fasterxml.jackson.datatype.jdk8.Jdk8Module",
            "org.rocksdb.RocksDB");

    private AppClassPath() {}

    static String find() {
        return CLASSES.stream().map(AppClassPath::jarOf).collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the class path of a program of this module that uses only sqlite-jdbc. */
    static String ofSqlite() {
        return jarOf(App.class.getName()) + File.pathSeparator + jarOf("org.sqlite.JDBC");
    }

    private static String jarOf(String name) {
        try {
            Class<?> type = Class.forName(name, false, AppClassPath.class.getClassLoader());
            return Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (ClassNotFoundException | URISyntaxException e) {
            throw new BenchmarkFailure("the jar of the class " + name + " was not found: " + e);
        }
    }
}
