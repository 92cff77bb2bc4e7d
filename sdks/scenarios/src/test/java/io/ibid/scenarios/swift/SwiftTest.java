package io.ibid.scenarios.swift;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.scenarios.ScenarioSuite;
import io.ibid.scenarios.ShopServer;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Reads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Reads({"examples/swift", "dev/bench/native/reads/swift"})
final class SwiftTest extends ScenarioSuite {
    private final SwiftSdk swift = new SwiftSdk();

    SwiftTest() {
        super(new SwiftSdk());
    }

    @Test
    void the_sources_pass_the_formatter_and_the_linter() throws Exception {
        swift.run("swift-format", "lint", "--strict", "--recursive", "--configuration", "sdks/swift/.swift-format")
                .arguments("sdks/swift", "examples/swift", "dev/bench/native/reads/swift")
                .in(Checkout.ROOT)
                .output();
    }

    @Test
    void the_tests_of_the_package_pass(@TempDir Path folder) throws Exception {
        try (ShopServer server = new ShopServer(folder)) {
            server.execute("INSERT INTO cars DOCUMENTS ({'_id': 'office', 'color': 'red'})", Map.of());
            Command.Result report = swift.run(swift.products().resolve("IbidSwiftPackageTests.xctest"))
                    .in(folder)
                    .with(NativeLibrary.variables())
                    .with("IBID_LAN_INTERFACES", "loopback")
                    .with("IBID_BLUETOOTH_ADAPTER", "none")
                    .with("IBID_TEST_SHARED_KEY", SharedKey.generatePem())
                    .with("IBID_TEST_PORT", FreePort.choose())
                    .with("IBID_TEST_SERVER", server.url())
                    .run();

            assertThat(report.output().lines().filter(line -> line.contains(": error: ")))
                    .isEmpty();
            assertThat(report.code()).as(report.output()).isZero();
            assertThat(report.output())
                    .contains(
                            "Test Suite 'PlatformTests' passed",
                            "Test Suite 'TrustTests' passed",
                            "Test Suite 'All tests' passed");
        }
    }

    @Test
    void the_api_docs_build_without_a_warning(@TempDir Path folder) throws Exception {
        Path symbols = Files.createDirectory(folder.resolve("symbols"));
        Path target = swift.products().getParent().getFileName();
        swift.run("swift-symbolgraph-extract", "-module-name", "IbidSwift", "-target", target)
                .arguments("-I", swift.products().resolve("Modules"), "-I", "Sources/CIbid", "-output-dir", symbols)
                .arguments("-module-cache-path", swift.products().resolve("ModuleCache"), "-skip-synthesized-members")
                .output();
        swift.run("docc", "convert", "--additional-symbol-graph-dir", symbols, "--output-path", folder.resolve("docs"))
                .arguments("--fallback-display-name", "IbidSwift", "--fallback-bundle-identifier", "io.ibid.swift")
                .arguments("--warnings-as-errors", "--no-transform-for-static-hosting")
                .output();

        assertThat(folder.resolve("docs/data/documentation/ibidswift/dittostore.json"))
                .content()
                .contains("The documents and attachments on this device");
    }
}
