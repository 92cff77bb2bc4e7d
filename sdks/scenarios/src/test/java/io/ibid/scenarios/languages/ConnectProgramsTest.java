package io.ibid.scenarios.languages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ibid.runtime.version.Release;
import io.ibid.scenarios.ShopServer;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.NpmPackage;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the steps of the console's page Connect for each SDK. {@code ConsoleStartTest} has Java. */
@Tag("long")
final class ConnectProgramsTest {
    /** Has what ends, interpolates or alters a string in one of the languages. */
    private static final String GREETING = "Hello \"'`\\ $a ${b} \\(c) ??/ \\u0022 é😀\n\t\u0001" + "1";

    /** Prints the steps for one SDK as JSON. The program's note has the greeting, as that SDK's tab would quote it. */
    private static final String PRINT_STEPS = """
            const { module, id, version, url, provider, greeting } = JSON.parse(fs.readFileSync(0, 'utf8'));
            import(module).then(({ SDKS }) => {
              const sdk = SDKS.find((each) => each.id === id);
              const target = { url, database: 'shop', provider: provider || null, needsToken: provider !== '' };
              const program = sdk.program(target).replace(/.Hello from [^'"]+./, () => sdk.literal(greeting));
              console.log(JSON.stringify({ install: sdk.install(version), file: sdk.file, program, run: sdk.run }));
            });
            """;

    private static final Path SNIPPETS =
            Checkout.ROOT.resolve("server/http/src/main/resources/io/ibid/server/console/start/snippets.js");
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "javascript,npm",
        "go,go",
        "dart,dart",
        "python,python3",
        "csharp,dotnet",
        "rust,cargo",
        "cpp,c++",
        "c,cc",
        "swift,bash"
    })
    void the_app_syncs_with_a_development_login_and_with_a_provider(String sdk, String tool) throws Exception {
        Programs.require(tool);
        Path release = writePackage(sdk);
        Path app = Files.createDirectory(folder.resolve("app"));
        // Keeps NuGet away from the public registry.
        Files.writeString(
                folder.resolve("nuget.config"),
                "<configuration><packageSources><clear/></packageSources></configuration>");

        try (ShopServer server = ShopServer.withoutTls(folder)) {
            String install =
                    steps(sdk, server.url(), "", GREETING).get("install").asText();
            shell(sdk, install.replace("~/ibid-release", "'" + release + "'"))
                    .in(app)
                    .output();
            for (String provider : List.of("", "staff")) {
                String greeting = "via[" + provider + "] " + GREETING;
                JsonNode steps = steps(sdk, server.url(), provider, greeting);
                Files.writeString(
                        app.resolve(steps.get("file").asText()),
                        steps.get("program").asText());
                runUntilSynced(shell(sdk, steps.get("run").asText()).in(app), server, greeting);
                deleteDatabase(app);
            }
        }
    }

    /** The tests of the Kotlin SDK compile that file. */
    @Test
    void the_kotlin_program_is_the_compiled_one() throws Exception {
        JsonNode steps = steps("kotlin", "https://example.com/$prefix/shop", "staff", "Hello from Kotlin");
        assertThat(Checkout.ROOT.resolve("sdks/kotlin/src/test/kotlin/io/ibid/kotlin/console/Hello.kt"))
                .hasContent("package io.ibid.kotlin.console\n\n"
                        + steps.get("program").asText());
    }

    private void runUntilSynced(Command run, ShopServer server, String greeting) throws Exception {
        Path screen = Files.createTempFile(folder, "screen", ".txt");
        Process app = run.outputTo(screen).start();
        try {
            Wait.explained(() -> Files.readString(screen)).untilTrue(() -> !app.isAlive() || hasNote(server, greeting));
            assertThat(app.isAlive()).as(Files.readString(screen)).isTrue();
            String reply = "Reply " + screen.getFileName();
            server.execute("INSERT INTO notes DOCUMENTS ({'text': :reply})", Map.of("reply", reply));
            Wait.until(() -> Files.readString(screen), text -> text.contains(reply));
        } finally {
            List<ProcessHandle> processes = new ArrayList<>(app.descendants().toList());
            processes.add(app.toHandle());
            processes.forEach(ProcessHandle::destroyForcibly);
            app.waitFor();
        }
    }

    private static boolean hasNote(ShopServer server, String text) {
        return !server.execute("SELECT * FROM notes WHERE text = :text", Map.of("text", text))
                .isEmpty();
    }

    /** Removes the stored login too, so that the next run has to log in. */
    private static void deleteDatabase(Path app) throws IOException, InterruptedException {
        assertThat(Command.shell("find . -type d -name 'ditto-shop*' -prune -print -exec rm -r {} +")
                        .in(app)
                        .output())
                .isNotBlank();
    }

    private static JsonNode steps(String sdk, String url, String provider, String greeting) throws Exception {
        Map<String, String> request = Map.of(
                "module", SNIPPETS.toUri().toString(),
                "id", sdk,
                "version", Release.VERSION,
                "url", url,
                "provider", provider,
                "greeting", greeting);
        return JSON.readTree(Command.of(Programs.requireNode(), "--no-warnings", "--eval", PRINT_STEPS)
                .reading(JSON.writeValueAsString(request))
                .output());
    }

    /** Returns a folder that has the SDK's file of a release. */
    private Path writePackage(String sdk) throws Exception {
        if (sdk.equals("javascript")) {
            return NpmPackage.build().getParent();
        }
        // The library for HotSpot comes without the licences of an archive.
        Path library =
                Files.createDirectories(folder.resolve("native/licenses")).getParent();
        Files.writeString(library.resolve("licenses/README.md"), "Licences");
        Files.copy(Checkout.ROOT.resolve("LICENSE"), library.resolve("LICENSE"));
        for (String part : List.of("include", "lib")) {
            Files.createSymbolicLink(
                    library.resolve(part), NativeLibrary.folder().resolve(part));
        }
        Path release = Files.createDirectory(folder.resolve("release"));
        if (sdk.equals("c")) {
            Path archive = release.resolve("ibid-native-" + Release.VERSION + "-linux-x64.tar.gz");
            Command.of("tar", "-czhf", archive, "-C", folder, "native").output();
            return release;
        }
        shell("", "bash package.sh")
                .in(Checkout.ROOT.resolve("sdks").resolve(sdk))
                .with("IBID_VERSION", Release.VERSION)
                .with("IBID_PLATFORM", "linux-x64")
                .with("IBID_NATIVE", library)
                .with("IBID_OUT", release)
                .with("IBID_WORK", Files.createDirectory(folder.resolve("work")))
                .with("CXXFLAGS", "-O0")
                .output();
        return release;
    }

    private Command shell(String sdk, String script) throws Exception {
        Path toolchain = Checkout.ROOT.resolve("sdks/swift/toolchain.sh");
        if (sdk.equals("swift") && Command.of(toolchain, "check").run().code() != 0) {
            Programs.require("swift");
        }
        Command bash = sdk.equals("swift") ? Command.of(toolchain, "run", "bash") : Command.of("bash");
        return bash.arguments("-e", "-c", script)
                .with("PATH", Programs.requireNode().getParent() + File.pathSeparator + System.getenv("PATH"))
                .with("TOKEN", "manager")
                .with("IBID_LAN_INTERFACES", "none")
                .with("IBID_BLUETOOTH_ADAPTER", "none")
                .with(Map.of("CGO_ENABLED", "1", "CC", "gcc", "GOFLAGS", "-buildvcs=false"))
                .with("CARGO_PROFILE_DEV_DEBUG", "false")
                .with("DASH__SUPPRESS_ANALYTICS", "true")
                .with(Map.of("DOTNET_CLI_TELEMETRY_OPTOUT", "1", "DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE", "true"))
                .with(Map.of("MSBUILDDISABLENODEREUSE", "1", "UseSharedCompilation", "false"))
                .with("NUGET_PACKAGES", folder.resolve("cache"))
                .with(Map.of("npm_config_audit", "false", "npm_config_update_notifier", "false"))
                .without("LD_LIBRARY_PATH");
    }
}
