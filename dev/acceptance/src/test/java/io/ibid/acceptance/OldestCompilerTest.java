package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A newer javac with {@code --release 21} does not show that JDK 21 can build Ibid. That of JDK 21 crashes on a record
 * pattern in a lambda whose body is one call of a void method. Give such a lambda a block.
 */
@Tag("slow")
@Reads({}) // only the sources of its class path, on which every test depends
class OldestCompilerTest {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void jdk_21_compiles_the_command_line_and_all_that_it_uses(@TempDir Path folder) throws Exception {
        Path javac = Programs.requireJdk(21).resolve("bin/javac");
        Files.write(folder.resolve("sources"), quotedSources());

        Command.of(javac, "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC")
                .arguments("-J-Xms1g", "-J-XX:ReservedCodeCacheSize=240m") // smaller ones cost several full collections
                .arguments("-proc:none", "-nowarn", "-cp", CLASS_PATH, "-d", ".", "@sources")
                .in(folder)
                .output();

        assertThat(folder.resolve("io/ibid/cli/Main.class")).exists();
        assertThat(folder.resolve("io/ibid/core/database/Database.class")).exists();
    }

    /** Returns the sources of the modules on the class path, as lines for a file of arguments. */
    private static List<String> quotedSources() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path module : Checkout.modules()) {
            Path sources = Checkout.ROOT.resolve(module).resolve("src/main/java");
            if (CLASS_PATH.contains(module.resolve("target").toString()) && Files.isDirectory(sources)) {
                try (Stream<Path> files = Files.walk(sources)) {
                    files.map(Path::toString)
                            .filter(file -> file.endsWith(".java"))
                            .forEach(file -> lines.add('"' + file.replace('\\', '/') + '"'));
                }
            }
        }
        return lines;
    }
}
