package io.ibid.bluez;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Linux and BlueZ in a virtual machine, with emulated controllers. This shows that the driver uses them correctly, but
 * shows nothing about real radios.
 */
@Tag("long")
class RealBluezTest {
    private static final Path SCRIPTS = Path.of("src/test/guest").toAbsolutePath();
    private static final Path WORK = Path.of("target/guest").toAbsolutePath();

    private static Process qemu;

    @BeforeAll
    static void boot() throws Exception {
        Stream.of("qemu-system-x86_64", "apt-get", "depmod", "cpio").forEach(Programs::require);
        assumeTrue(System.getProperty("os.arch").equals("amd64"), "the guest runs this JDK on x86-64");
        Command.of("rm", "-rf", WORK).output();
        Path shared = Files.createDirectories(WORK.resolve("shared"));
        Files.copy(SCRIPTS.resolve("logback.xml"), shared.resolve("logback.xml"));
        // Short collections keep the controllers within the time limits of the kernel.
        Files.writeString(shared.resolve("main.sh"), """
                java -ea -Xms1g -Xmn64m -XX:MetaspaceSize=256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED \
                -Dlogback.configurationFile=/shared/logback.xml -cp '/code/*' io.ibid.bluez.Guest %s
                """.formatted(
                        Stream.of(Scenario.values()).map(Scenario::name).collect(Collectors.joining(" "))));
        copyClassPath(Files.createDirectories(WORK.resolve("code")));
        qemu = Command.of(SCRIPTS.resolve("boot.sh"), cachedGuest(), WORK, Command.JDK)
                .outputTo(WORK.resolve("qemu.log"))
                .start();
    }

    /** Copies the class path as jars, because opening a file of the host is slow. */
    private static void copyClassPath(Path code) throws IOException {
        String[] entries = System.getProperty("java.class.path").split(File.pathSeparator);
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        for (int i = 0; i < entries.length; i++) {
            Path jar = code.resolve(i + ".jar");
            if (Files.isDirectory(Path.of(entries[i]))) {
                assertThat(tool.run(System.out, System.err, "c0f", jar.toString(), "-C", entries[i], "."))
                        .isZero();
            } else {
                Files.copy(Path.of(entries[i]), jar);
            }
        }
    }

    private static Path cachedGuest() throws Exception {
        Path script = SCRIPTS.resolve("make-root.sh");
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
        Path guest = Path.of(
                        cache,
                        "ibid",
                        "bluez-guest-"
                                + Integer.toHexString(Files.readString(script).hashCode()))
                .toAbsolutePath();
        if (!Files.exists(guest)) {
            Command.of(script, guest).output();
        }
        return guest;
    }

    @AfterAll
    static void halt() throws InterruptedException {
        if (qemu != null) {
            qemu.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @EnumSource
    void the_guest_passes(Scenario scenario) throws IOException {
        Pattern verdict = Pattern.compile("(passed|failed) " + scenario);
        Wait.explained(RealBluezTest::logs)
                .everyMs(1_000)
                .atMost(Duration.ofMinutes(20))
                .untilTrue(() -> !qemu.isAlive() || verdict.matcher(logs()).find());
        assertThat(logs()).as("%s, with all logs in %s", scenario, WORK).contains("passed " + scenario);
    }

    private static String logs() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String name : List.of("qemu.log", "console.log", "shared/guest.log")) {
            if (Files.exists(WORK.resolve(name))) {
                text.append(Files.readString(WORK.resolve(name), ISO_8859_1));
            }
        }
        return text.toString();
    }
}
