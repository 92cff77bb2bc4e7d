package io.ibid.scenarios.swift;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.scenarios.GuidePage;
import io.ibid.scenarios.NotesServer;
import io.ibid.scenarios.SdkPackage;
import io.ibid.scenarios.TaskListExample;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.GuideTabs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide and the example's page in a new folder, which has only the package. */
@Tag("long")
final class SwiftPackageTest {
    private static final GuidePage GUIDE = GuidePage.of("swift");
    private static final GuidePage VALUES = new GuidePage(Checkout.ROOT.resolve("docs/reference/values.md"));
    private static final GuidePage PHONES = new GuidePage(Checkout.ROOT.resolve("hosts/native/phones.md"));

    /** Swift buffers its output unless that goes to a terminal. */
    private static final String AS_TERMINAL = "exec stdbuf -oL ";

    private static final String SNIPPETS_HEAD = """
            import Foundation
            import IbidSwift
            struct Car: Codable { let _id: String; var color: String }
            func currentToken() -> String { "ann" }
            let key = Data(count: 32), sharedKey = ""
            """;

    private static final String TEST_TARGET =
            "package.targets.append(.testTarget(name: \"NotesTests\", dependencies: [\"IbidSwift\"]))\n";

    private final SwiftSdk swift = new SwiftSdk();

    @TempDir
    Path folder;

    private Path app;

    @AutoClose
    private NotesServer server;

    @BeforeEach
    void writePackage() throws Exception {
        server = new NotesServer(folder);
        app = Files.createDirectory(folder.resolve("app"));
        SdkPackage.command(swift.sources(), "0.0.0", folder, app).output();
    }

    @Test
    void the_steps_of_the_guide_ship_an_app_that_syncs() throws Exception {
        List<String> blocks = GUIDE.blocks("swift");
        Path sources = Files.createDirectories(app.resolve("Sources/Notes"));
        Files.writeString(sources.resolve("main.swift"), server.withPort(blocks.get(0)));
        Files.writeString(app.resolve("Package.swift"), blocks.get(1) + TEST_TARGET);
        Path tests = Files.createDirectories(app.resolve("Tests/NotesTests"));
        Files.writeString(tests.resolve("NotesTests.swift"), GuideTabs.test("swift"));
        StringBuilder snippets = new StringBuilder(SNIPPETS_HEAD);
        List<String> bodies = new ArrayList<>(GUIDE.snippets("swift", 2));
        bodies.addAll(VALUES.blocks("swift"));
        for (int n = 0; n < bodies.size(); n++) {
            snippets.append("@MainActor func snippet" + n + "(ditto: Ditto) async throws {\n" + bodies.get(n) + "}\n");
        }
        snippets.append("func host(ditto: Ditto, radio: some DittoRadio, discovery: some DittoDiscovery, folder: URL,")
                .append(" verifier: some DittoServerVerifier) async throws {\n")
                .append(PHONES.blocks("swift").getFirst() + "}\n");
        Files.writeString(sources.resolve("Snippets.swift"), snippets);

        assertThat(shell(GUIDE.installation(app)).output()).doesNotContain("warning:");
        List<String> starts = GUIDE.starts();
        server.assertSync(List.of(shell(AS_TERMINAL + starts.get(0)), shell(AS_TERMINAL + starts.get(1))));

        assertThat(shell("swift test").output()).contains("Executed 1 test, with 0 failures");

        shell(GUIDE.script("dist")).output();
        Path shipped = Files.move(app.resolve("dist"), folder.resolve("shipped"));
        Command.of("rm", "-r", app).output();
        assertThat(shell("ldd Notes").in(shipped).output())
                .contains(shipped.toRealPath().toString())
                .doesNotContain("swift", "Foundation", "not found");
        server.assertSync(List.of(shell(AS_TERMINAL + "./Notes ann").in(shipped)));
    }

    @Test
    void the_example_shares_its_list_with_java() throws Exception {
        Path example = Checkout.ROOT.resolve("examples/swift");
        Command.of("cp", "-R", example.resolve("Package.swift"), example.resolve("Sources"), app)
                .output();
        assertThat(shell("tar -xzf ibid-swift-*.tar.gz; swift build").output()).doesNotContain("warning:");
        TaskListExample.assertSharesListWithJava(inApp(swift.run(app.resolve(".build/debug/Tasks"))), folder);
    }

    private Command shell(String script) throws Exception {
        return inApp(swift.run("bash", "-e", "-c", script));
    }

    private Command inApp(Command command) {
        return command.in(app)
                .without("LD_LIBRARY_PATH")
                .without("IBID_NATIVE")
                .with("IBID_LAN_INTERFACES", "none")
                .with("IBID_BLUETOOTH_ADAPTER", "none");
    }
}
