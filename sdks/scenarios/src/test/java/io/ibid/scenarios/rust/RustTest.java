package io.ibid.scenarios.rust;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.runtime.version.Release;
import io.ibid.scenarios.GuidePage;
import io.ibid.scenarios.NotesServer;
import io.ibid.scenarios.ScenarioSuite;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.GuideTabs;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Reads({"examples/rust", "dev/bench/native/reads/rust"})
final class RustTest extends ScenarioSuite {
    private static final String VERSION = Release.VERSION;

    private final RustSdk rust = new RustSdk();

    RustTest() {
        super(new RustSdk());
    }

    @Test
    void the_sources_pass_rustfmt_and_clippy() throws Exception {
        Command.of(Programs.require("cargo"), "fmt", "--check")
                .in(rust.sources())
                .output();
        Command.of(Programs.require("rustfmt"), "--check", "--edition=2024")
                .arguments(
                        "sdks/rust/tests/app/src/main.rs",
                        "sdks/rust/tests/libraries/values.rs",
                        "dev/bench/native/reads/rust/src/main.rs")
                .in(Checkout.ROOT)
                .output();
        rust.cargo("clippy", "--all-targets", "--", "-D", "warnings").output();
    }

    @Test
    @Tag("long")
    void the_documentation_passes_rustdoc() throws Exception {
        rust.cargo("doc", "--no-deps").with("RUSTDOCFLAGS", "-D warnings").output();
    }

    @Test
    void the_tests_pass() throws Exception {
        assertThat(rust.cargo("test", "--tests")
                        .with("IBID_TEST_PORT", FreePort.choose())
                        .output())
                .contains("test callbacks::");
    }

    @Test
    @Tag("long")
    void the_rule_for_values_holds_with_other_libraries(@TempDir Path folder) throws Exception {
        Command.of("cp", "-R", rust.sources().resolve("tests"), folder).output();
        Path project = folder.resolve("tests/libraries");
        addCrate(project, rust.sources());
        String output = Command.of(Programs.require("cargo"), "test")
                .in(project)
                .with("CARGO_TARGET_DIR", RustSdk.TARGET.resolveSibling("cargo-libraries"))
                .with("IBID_NATIVE", NativeLibrary.folder())
                .output();
        assertThat(output).contains("test json::", "test the_trees_of_both_libraries");
    }

    @Test
    @Tag("long")
    void a_project_finds_the_library_wherever_it_is_moved(@TempDir Path folder) throws Exception {
        Path project = folder.resolve("notes");
        Command.of(Programs.require("cargo"), "new", "--vcs=none", project).output();
        Files.writeString(project.resolve("src/main.rs"), """
                fn main() {
                    let ditto = ibid::Ditto::open_sync(Default::default()).unwrap();
                    let row = ibid::block_on(ditto.store().execute("SELECT 6 * 7 AS n")).unwrap().get_item(0).unwrap();
                    println!("{}", row.json_string());
                }

                #[test]
                fn runs() {
                    main();
                }
                """);
        String answer = "{\"n\":42}";
        String warning = "To ship it, copy that file";

        Path packed = packedCrate(Files.createDirectory(folder.resolve("registry")), "");
        assertThat(Files.size(packed)).as("the limit of crates.io").isLessThan(10_000_000);
        Command.of("tar", "xzf", packed).in(project).output();
        addCrate(project, Path.of("ibid-" + VERSION));
        assertThat(inProject(project, "cargo run --release").run().output()).contains("sdk/unsupported", "IBID_NATIVE");
        assertThat(inProject(project, "cargo run --release")
                        .with("IBID_NATIVE", "nowhere")
                        .run()
                        .output())
                .contains("IBID_NATIVE is nowhere");
        assertThat(inProject(project, "cargo run --release")
                        .with("IBID_NATIVE", NativeLibrary.folder())
                        .output())
                .contains(answer)
                .doesNotContain(warning);

        Command.of("rm", "-r", "ibid-" + VERSION, "target/release/libibid.so")
                .in(project)
                .output();
        Files.move(unpackedCrate(folder), project.resolve("ibid-" + VERSION));
        assertThat(inProject(project, "cargo run --release").output()).contains(answer);
        assertThat(inProject(project, "cargo test --release -- --no-capture").output())
                .contains(answer)
                .doesNotContain(warning);
        assertThat(inProject(project, "cp target/release/notes alone && ./alone")
                        .output())
                .contains(answer, warning);
        Path renamed = Files.move(project, folder.resolve("renamed"));
        assertThat(inProject(renamed, "cargo run --release").output())
                .contains(answer)
                .doesNotContain(warning);
        assertThat(inProject(renamed, "cargo build --release").output()).doesNotContain("Compiling");

        inProject(renamed, GuidePage.of("rust").script("dist")).output();
        Path shipped = Files.move(renamed.resolve("dist"), folder.resolve("shipped"));
        Command.of("rm", "-r", renamed).output();
        assertThat(inProject(shipped, "./notes").output()).contains(answer).doesNotContain(warning);
        assertThat(shipped.resolve("ibid-licenses/README.md")).exists();
    }

    @Test
    @Tag("long")
    void the_guide_compiles() throws Exception {
        assertThat(rust.cargo("test", "--doc")
                        .with("IBID_TEST_PORT", FreePort.choose())
                        .output())
                .contains("Guide (line");
    }

    @Test
    void a_shipped_task_list_syncs_with_java(@TempDir Path folder) throws Exception {
        rust.driver();
        Path program = Files.copy(RustSdk.example("tasks"), folder.resolve("tasks-app"), COPY_ATTRIBUTES);
        Path library = Files.writeString(folder.resolve("libibid.so"), "damaged");
        Command.Result failed = Command.of(program).in(folder).run();
        assertThat(failed.code()).isOne();
        assertThat(failed.output()).contains("libibid.so: ", folder.toRealPath().toString(), "set IBID_LIBRARY");

        Files.copy(NativeLibrary.folder().resolve("lib/libibid.so"), library, REPLACE_EXISTING);
        int port = FreePort.choose();
        Path screen = folder.resolve("screen.txt");
        DittoConfig.Builder config = new DittoConfig.Builder("tasks")
                .persistenceDirectory(folder.resolve("java").toString());
        try (Ditto java = DittoFactory.create(config.build())) {
            java.updateTransportConfig(transports -> transports
                    .listen()
                    .tcp()
                    .isEnabled(true)
                    .interfaceIp("127.0.0.1")
                    .port(port));
            java.sync.registerSubscription("SELECT * FROM tasks");
            java.sync.start();
            Process tasks = Command.of(program, "--connect", port)
                    .in(folder)
                    .outputTo(screen)
                    .start();
            try (var keyboard = tasks.getOutputStream()) {
                keyboard.write("add milk\n".getBytes(UTF_8));
                keyboard.flush();
                String tickOff = "UPDATE tasks SET done = true WHERE title = 'milk' AND createdAt > 0";
                Wait.until(() ->
                        !java.store.execute(tickOff).getMutatedDocumentIds().isEmpty());
                Wait.untilAsserted(() -> assertThat(screen).content(UTF_8).contains("1 [x] milk"));
            }
            assertThat(tasks.waitFor()).isZero();
        }
    }

    @Test
    void the_package_has_the_library_and_its_licences(@TempDir Path folder) throws Exception {
        Path crate = unpackedCrate(folder);
        assertThat(crate.resolve("native/libibid.so"))
                .hasSameBinaryContentAs(NativeLibrary.folder().resolve("lib/libibid.so"));
        assertThat(crate.resolve("native/licenses/README.md")).exists();
        assertThat(crate.resolve("LICENSE")).exists();
    }

    @Test
    @Tag("long")
    void an_app_on_tokio_runs_from_the_package(@TempDir Path folder) throws Exception {
        Path crate = unpackedCrate(folder);
        Command.of("cp", "-R", rust.sources().resolve("tests/app"), folder).output();
        Path app = folder.resolve("app");
        cargoIn(app, "add", "--path", crate).output();
        assertThat(cargoIn(app, "run").output())
                .contains("a handler without a runtime", "a handler in a runtime", "has read 0 cars")
                .doesNotContain("a line for the subscriber");
    }

    @Test
    @Tag("long")
    void the_steps_of_the_guide_build_two_apps_that_sync(@TempDir Path folder) throws Exception {
        GuidePage guide = GuidePage.of("rust");
        unpackedCrate(folder);
        Command.shell("set -e\n" + guide.installation(folder.resolve("out")))
                .in(folder)
                .output();
        Path app = folder.resolve("notes");
        try (NotesServer server = new NotesServer(folder)) {
            Files.writeString(
                    app.resolve("src/main.rs"),
                    server.withPort(guide.blocks("rust,no_run").getFirst()));
            server.assertSync(guide.starts().stream()
                    .map(start -> Command.shell("exec " + start).in(app))
                    .toList());
        }

        StringBuilder tabs = new StringBuilder(GuideTabs.test("rust"));
        List<String> snippets = GuideTabs.snippets("rust");
        for (int i = 0; i < snippets.size(); i++) {
            tabs.append(asModule(i, snippets.get(i)));
        }
        Files.writeString(Files.createDirectory(app.resolve("tests")).resolve("tabs.rs"), tabs);
        assertThat(inProject(app, "cargo test --test tabs").output()).contains("a_note_is_stored ... ok");
    }

    @Test
    @Tag("long")
    void the_default_features_pass_clippy() throws Exception {
        rust.cargo("clippy", "--features=default", "--", "-D", "warnings").output();
    }

    /** Wraps a snippet of the guide, which may end with a handle that an app would keep. */
    private static String asModule(int number, String snippet) {
        return """
                #[allow(dead_code, unused_imports, unused_variables)]
                mod snippet%d {
                    use ibid::prelude::*;
                    use serde_json::json;
                    fn current_token() -> String { "ann".into() }
                    async fn run(ditto: &Ditto, key: [u8; 32], shared_key: String) -> Result<(), Box<dyn std::error::Error>> {
                        %s
                        Ok(())
                    }
                }
                """.formatted(number, snippet);
    }

    /** The crate's lock file pins the dependencies, and the lack of its features spares the build some of them. */
    private void addCrate(Path project, Path crate) throws Exception {
        Files.copy(rust.sources().resolve("Cargo.lock"), project.resolve("Cargo.lock"));
        Command.of(Programs.require("cargo"), "add", "--no-default-features", "--path", crate)
                .in(project)
                .output();
    }

    private static Command inProject(Path project, String script) {
        return Command.shell("set -e\n" + script)
                .in(project)
                .with("CARGO_PROFILE_RELEASE_OPT_LEVEL", 0)
                .without("IBID_NATIVE")
                .without("PKG_CONFIG_PATH")
                .without("LD_LIBRARY_PATH");
    }

    private static Command cargoIn(Path project, Object... arguments) {
        return Command.of(Programs.require("cargo"))
                .arguments(arguments)
                .in(project)
                .with("CARGO_PROFILE_DEV_DEBUG", "false");
    }

    /** Runs the package's script on the library of the tests, which has no licences if it is built for HotSpot. */
    private Path unpackedCrate(Path folder) throws Exception {
        Path archive = folder.resolve("native archive");
        Files.writeString(Files.createDirectories(archive.resolve("licenses")).resolve("README.md"), "Licences");
        Path library = Files.createDirectory(archive.resolve("lib")).resolve("libibid.so");
        Files.copy(NativeLibrary.folder().resolve("lib/libibid.so"), library);
        Command.of("tar", "xzf", packedCrate(folder, archive.toString()))
                .in(folder)
                .output();
        return folder.resolve("ibid-" + VERSION);
    }

    private Path packedCrate(Path folder, String archive) throws Exception {
        Programs.require("cargo");
        Path out = Files.createDirectory(folder.resolve("out"));
        Command.of("bash", "package.sh")
                .in(rust.sources())
                .with("IBID_VERSION", VERSION)
                .with("IBID_PLATFORM", "linux-x64")
                .with("IBID_NATIVE", archive)
                .with("IBID_OUT", out)
                .with("IBID_WORK", Files.createDirectory(folder.resolve("work")))
                .output();
        return out.resolve("ibid-" + VERSION + ".crate");
    }
}
