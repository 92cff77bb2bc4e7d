package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.testkit.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A setting without effect is reported once in each process, and is listed in the documentation's table. */
@Tag("slow")
class InertSettingsAcceptanceTest {
    @TempDir
    Path directory;

    @Test
    void each_documented_inert_setting_warns_once() throws Exception {
        String said = Command.java(InertSettingsAcceptanceTest.class, "-XX:TieredStopAtLevel=1")
                .arguments(directory)
                .output();

        assertThat(found("The setting (\\S+) has no effect", said)).containsExactlyInAnyOrderElementsOf(documented());
        assertThat(found("(Peers are not authenticated)", said)).hasSize(1);
    }

    private static List<String> documented() throws Exception {
        String page = Files.readString(Path.of("../..", "docs", "guide", "moving-from-ditto.md"));
        String table = page.substring(page.indexOf("## Settings without effect"));
        return table.lines()
                .filter(line -> line.startsWith("| `"))
                .flatMap(line -> found("`([^`]+)`", line.split("\\|")[1]).stream())
                .toList();
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map((MatchResult match) -> match.group(1))
                .toList();
    }

    /** The other process: sets everything, twice. */
    @SuppressWarnings("deprecation") // applications still set multicastEnabled
    public static void main(String[] arguments) throws Exception {
        for (String name : List.of("one", "two")) {
            try (Ditto ditto = DittoFactory.create(Peers.config("shop")
                    .persistenceDirectory(Path.of(arguments[0], name))
                    .experimental(new DittoConfig.Experimental.Builder()
                            .set("faster", true)
                            .build())
                    .build())) {
                ditto.updateTransportConfig(config -> config.peerToPeer().lan().multicastEnabled(false));
                ditto.sync.start();
                ditto.updateTransportConfig(config -> {
                    config.global().syncGroup(1).routingHint(2);
                    config.enableAllPeerToPeer();
                    config.peerToPeer().lan().mdnsEnabled(false);
                });
            }
        }
    }
}
