package io.ibid.scenarios.dart;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.scenarios.ScenarioSuite;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DartTest extends ScenarioSuite {
    private final DartSdk dart = new DartSdk();

    DartTest() {
        super(new DartSdk());
    }

    /** The build of the driver resolves the package, which the other tools need. */
    @BeforeEach
    void resolvePackage() throws Exception {
        dart.driver();
    }

    @Test
    void the_sources_pass_the_formatter_and_the_analyzer() throws Exception {
        dart.dart("format", "--output=none", "--set-exit-if-changed", "--page-width=120", ".")
                .arguments(Checkout.ROOT.resolve("examples/dart/bin"))
                .arguments(Checkout.ROOT.resolve("dev/bench/native/reads/dart"))
                .output();
        dart.dart("analyze", "--fatal-infos").output();
    }

    @Test
    void the_tests_of_the_sdk_pass(@TempDir Path folder) throws Exception {
        Path tests = folder.resolve("tests.dill");
        dart.dart("compile", "kernel", "test/main.dart", "-o", tests).output();
        String output = Command.of(DartSdk.vm(), "--enable-asserts", tests)
                .in(dart.sources())
                .with(NativeLibrary.variables())
                .with("IBID_TEST_SHARED_KEY", SharedKey.generatePem())
                .with("XDG_CACHE_HOME", folder)
                .with("IBID_LAN_INTERFACES", "loopback")
                .with("IBID_BLUETOOTH_ADAPTER", "none")
                .output();
        assertThat(output).contains("passed: ").doesNotContain("FAILED");
    }

    @Test
    @Tag("long")
    void the_api_docs_build_without_a_warning(@TempDir Path folder) throws Exception {
        assertThat(dart.dart("doc", "--output", folder).output()).contains("Found 0 warnings and 0 errors");
        assertThat(folder.resolve("ibid/Ditto-class.html")).isRegularFile();
    }
}
