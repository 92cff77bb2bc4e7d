package io.ibid.lifecycle;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Android library's baseline profile, which names the code that Android compiles when it installs an app. It lists
 * whole packages, so that it survives a renamed class. {@code -Dibid.regenerate=true} rewrites it from a real run.
 */
final class BaselineProfileTest {
    private static final Path PROFILE = Checkout.ROOT.resolve("sdks/android/src/main/baseline-prof.txt");
    private static final String HEADER =
            "# BaselineProfileTest generates this file from the classes that an opening, a write and a first sync load.";

    /** A package of which the run loads fewer classes is not worth compiling. */
    private static final int CLASSES_MIN = 8;

    /** Two databases sync over TLS, until an observer has the document. */
    public static final class FirstMinute {
        private FirstMinute() {}

        public static void main(String[] arguments) throws InterruptedException {
            String key = SharedKey.generatePem();
            int port = Integer.parseInt(arguments[1]);
            CountDownLatch observed = new CountDownLatch(1);
            try (Ditto till = open(arguments[0] + "/till", key);
                    Ditto phone = open(arguments[0] + "/phone", key)) {
                till.store.execute("INSERT INTO tasks DOCUMENTS (:task)", Map.of("task", Map.of("done", true)));
                till.store.execute("UPDATE tasks SET done = false WHERE done");
                till.updateTransportConfig(transports -> transports
                        .listen()
                        .tcp(tcp -> tcp.isEnabled(true).interfaceIp("127.0.0.1").port(port)));
                till.sync.start();
                phone.store.registerObserver("SELECT * FROM tasks WHERE NOT done ORDER BY _id", result -> {
                    if (!result.getItems().isEmpty()) {
                        observed.countDown();
                    }
                });
                phone.sync.registerSubscription("SELECT * FROM tasks");
                phone.updateTransportConfig(transports -> transports.connect().addTcpServers("127.0.0.1:" + port));
                phone.sync.start();
                Wait.until(() -> observed.getCount() == 0);
            }
        }

        private static Ditto open(String folder, String key) {
            return DittoFactory.create(new DittoConfig.Builder("profile")
                    .persistenceDirectory(folder)
                    .smallPeersOnlyConnect(key)
                    .build());
        }
    }

    @Test
    void every_rule_names_a_package_of_the_sdk() throws IOException {
        assertThat(profiledPackages())
                .isNotEmpty()
                .allSatisfy(folder -> assertThat(Ditto.class.getResource("/" + folder + "/package-info.class"))
                        .as(folder)
                        .isNotNull());
    }

    @Test
    @Tag("long")
    void the_profile_has_nine_tenths_of_the_classes_of_a_first_sync(@TempDir Path folder) throws Exception {
        Map<String, Long> loaded = Command.java(FirstMinute.class, "-Xlog:class+load:stdout:none")
                .arguments(folder, FreePort.choose())
                .output()
                .lines()
                .filter(line -> line.startsWith("io.ibid.") && !line.contains("Lambda"))
                .map(line -> line.split(" ", 2)[0].replaceFirst("\\.[^.]*$", "").replace('.', '/'))
                .filter(name -> !name.matches("io/ibid/(lifecycle|testkit).*"))
                .collect(groupingBy(name -> name, TreeMap::new, counting()));
        if (Boolean.getBoolean("ibid.regenerate")) {
            write(loaded);
        }
        long all = loaded.values().stream().mapToLong(count -> count).sum();
        long profiled = profiledPackages().stream()
                .mapToLong(name -> loaded.getOrDefault(name, 0L))
                .sum();
        assertThat(profiled).as("run this test with -Dibid.regenerate=true").isGreaterThan(all * 9 / 10);
    }

    private static void write(Map<String, Long> loaded) throws IOException {
        List<String> lines = new ArrayList<>(List.of(HEADER));
        loaded.forEach((name, classes) -> {
            if (classes >= CLASSES_MIN) {
                lines.add("L" + name + "/*;");
                lines.add("HSPL" + name + "/*;->**(**)**");
            }
        });
        Files.write(PROFILE, lines);
    }

    private static List<String> profiledPackages() throws IOException {
        return Files.readAllLines(PROFILE).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.substring(line.indexOf('L') + 1, line.indexOf("/*;")))
                .distinct()
                .toList();
    }
}
