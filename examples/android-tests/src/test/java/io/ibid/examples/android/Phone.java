package io.ibid.examples.android;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** The example under Robolectric, in a process of its own. {@code PhoneProcess} and {@code ScriptedApplication} have the commands. */
final class Phone extends Program {
    static final Path TARGET = Path.of(Objects.requireNonNull(System.getProperty("ibid.build"), "set by pom.xml"));

    private static final Path ROBOLECTRIC = Path.of(System.getProperty("ibid.robolectric"));

    private int commands;

    Phone(Path folder, int api, String classPath) throws IOException {
        super(
                folder,
                "--add-opens=java.base/java.io=ALL-UNNAMED",
                "--add-opens=java.base/java.net=ALL-UNNAMED",
                "--add-opens=java.base/jdk.internal.access=ALL-UNNAMED",
                "-Djava.io.tmpdir=" + folder,
                "-Drobolectric.enabledSdks=" + api,
                "-Drobolectric.logging=stdout",
                "-Drobolectric.graphicsMode=LEGACY",
                "-Drobolectric.sqliteMode=LEGACY",
                "-Drobolectric-deps.properties=" + ROBOLECTRIC.resolve("sdks.properties"),
                // The JDK below Robolectric has what a phone lacks.
                "-Djdk.util.jar.enableMultiRelease=false",
                "-Dibid.virtualThreads=false",
                "-cp",
                classPath,
                "org.junit.runner.JUnitCore",
                "io.ibid.examples.android.PhoneProcess");
    }

    /** The app, Ibid and Robolectric, without the server and RocksDB. */
    static String classPath() throws IOException {
        return String.join(
                File.pathSeparator,
                TARGET.resolve("classes").toString(),
                Files.readString(TARGET.resolve("phone-classpath")).strip(),
                ROBOLECTRIC.resolve("monitor/classes.jar").toString(),
                ROBOLECTRIC.resolve("idling/classes.jar").toString());
    }

    /** Returns when the command is complete. */
    void perform(String command) throws IOException {
        type(++commands + " " + command);
        says("performed " + commands + ".");
    }

    void shows(String screen) {
        await(screen, output -> output.startsWith("screen: " + screen, output.lastIndexOf("screen: ")));
    }
}
