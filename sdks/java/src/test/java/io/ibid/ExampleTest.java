package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's app as a process, beside a second device. */
class ExampleTest {
    @TempDir
    Path directory;

    @Test
    void the_app_has_at_most_twelve_lines() throws IOException {
        assertThat(app().lines()).hasSizeLessThanOrEqualTo(12);
    }

    @Test
    @Tag("slow")
    void the_app_exchanges_cars_with_another_device() throws Exception {
        String key = sharedKey();
        int port = FreePort.choose();
        Path source = Files.writeString(directory.resolve("App.java"), program());
        Path screen = directory.resolve("screen.txt");
        try (Ditto other = DittoFactory.create(new DittoConfig.Builder("garage")
                .smallPeersOnlyConnect(key)
                .persistenceDirectory(directory.resolve("other"))
                .build())) {
            other.store.execute("INSERT INTO cars DOCUMENTS ({'_id': 'c2', 'color': 'blue'})");
            other.updateTransportConfig(config -> config.listen()
                    .tcp(tcp -> tcp.isEnabled(true).interfaceIp("127.0.0.1").port(port)));
            other.sync.registerSubscription("SELECT * FROM cars");
            other.sync.start();

            Process app = Command.java("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"))
                    .arguments(source, key, "127.0.0.1:" + port)
                    .in(directory)
                    .outputTo(screen)
                    .start();
            try {
                String car = "{\"_id\":\"c2\",\"color\":\"blue\"}";
                Wait.until(() -> Files.readString(screen), shown -> shown.contains(car) || !app.isAlive());
                assertThat(screen).content().contains(car);
                Wait.until(() -> other.store.execute("SELECT * FROM cars").getItems(), cars -> cars.size() == 2);
            } finally {
                app.destroyForcibly().waitFor();
            }
        }
    }

    /** Tests use no multicast, so the app is given the address that it would discover. */
    private static String program() throws IOException {
        return """
            import io.ibid.*;
            import java.util.Map;

            public class App {
                public static void main(String[] args) throws Exception {
                    String sharedKey = args[0];
                    %s
                    ditto.updateTransportConfig(config -> config.connect().addTcpServers(args[1]));
                    System.in.read();
                }
            }
            """.formatted(app());
    }

    private static String app() throws IOException {
        Matcher block = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../..", "README.md")));
        assertThat(block.find()).isTrue();
        return block.group(1);
    }

    private static String sharedKey() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return Base64.getEncoder()
                .encodeToString(generator.generateKeyPair().getPrivate().getEncoded());
    }
}
