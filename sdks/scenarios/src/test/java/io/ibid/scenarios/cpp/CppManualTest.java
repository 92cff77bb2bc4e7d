package io.ibid.scenarios.cpp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.scenarios.GuidePage;
import io.ibid.scenarios.NotesServer;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds the guide's code and the example in a new folder, from the package. */
@Tag("long")
final class CppManualTest {
    private static final GuidePage GUIDE = GuidePage.of("cpp");
    private static final Path EXAMPLE = Checkout.ROOT.resolve("examples/cpp");
    private static final String PROJECT = """
            cmake_minimum_required(VERSION 4.4)
            project(app LANGUAGES CXX)
            add_executable(app app.cpp)
            """;

    private static final String SNIPPETS_HEAD = """
            std::string current_token() { return "ann"; }
            std::vector<std::uint8_t> key;
            std::string shared_key;
            """;

    private final CppSdk sdk = new CppSdk();

    @TempDir
    Path folder;

    @Test
    void the_guide_compiles() throws Exception {
        CppSdk.compile(sdk.unpacked(), "-std=c++11", "-fsyntax-only", writeGuide());
    }

    @Test
    void the_compiler_warns_of_an_observer_that_is_not_kept() throws Exception {
        Path source = Files.writeString(folder.resolve("app.cpp"), """
                #include "Ibid.h"
                void forget(ditto::Store &store) { store.register_observer("", [](const ditto::QueryResult &) {}); }
                """);
        assertThatThrownBy(() -> CppSdk.compile(sdk.unpacked(), "-std=c++11", "-fsyntax-only", source))
                .hasMessageContaining("nodiscard");
    }

    @Test
    void the_linker_names_a_working_remedy_for_diagnostics() throws Exception {
        copyPackage();
        Files.writeString(folder.resolve("app.cpp"), """
                #include "Ibid.h"
                #include <iostream>
                int main() {
                    auto row = ditto::Ditto::open()->get_store().execute("SELECT :n AS n", {{"n", 7}}).get_item(0).value();
                    try {
                        row.at("n").get<std::string>();
                    } catch (const std::exception &error) {
                        std::cout << error.what();
                    }
                }
                """);
        String script = GUIDE.script("JSON_DIAGNOSTICS");
        Command.Result precompiled = Command.shell(script.replace("$(pkg-config --variable=source ibid-cpp)", ""))
                .in(folder)
                .run();
        assertThat(precompiled.output()).contains("with_JSON_DIAGNOSTICS_compile_the_source");

        Command.shell(script).in(folder).output();
        assertThat(command(folder.resolve("app")).output()).contains("(/n) type must be string");
    }

    @Test
    void a_shipped_folder_runs_without_the_build_and_the_package(@TempDir Path elsewhere) throws Exception {
        Programs.require("cmake");
        Programs.require("make");
        copyPackage();
        Files.writeString(
                folder.resolve("CMakeLists.txt"),
                PROJECT + GUIDE.blocks("cmake").getFirst());
        try (NotesServer server = new NotesServer(elsewhere)) {
            Files.writeString(
                    folder.resolve("app.cpp"),
                    server.withPort(GUIDE.blocks("cpp").getFirst()));
            Command.shell("set -e\n" + GUIDE.script("--install"))
                    .in(folder)
                    .with("CXXFLAGS", CppSdk.OPTIONS)
                    .output();
            Path shipped = Files.move(folder.resolve("dist"), elsewhere.resolve("shipped"));
            Command.of("rm", "-r", "build", "ibid").in(folder).output();

            assertThat(shipped.resolve("ibid-licenses/nlohmann-json.txt")).exists();
            server.assertSync(List.of(command(shipped.resolve("app")).arguments("ann")));
        }
    }

    /** The app links libstdc++ statically, because this machine's shared one may belong to a newer GCC. */
    @Test
    void a_release_links_with_the_libstdcxx_of_debian_12(@TempDir Path scratch) throws Exception {
        CppSdk.requireTools();
        Programs.require("g++-12");
        sdk.unpackNewPackage(folder.resolve("ibid"), scratch, "");
        Files.writeString(folder.resolve("app.cpp"), """
                #include "Ibid.h"
                #include <iostream>
                int main() {
                    std::cout << ditto::Ditto::open()->get_store().execute("SELECT :n AS n", {{"n", 7}}).get_item(0).value();
                }
                """);
        Command.shell("g++-12 -std=c++11 -static-libstdc++ app.cpp $(pkg-config --cflags --libs ibid-cpp) -o app")
                .in(folder)
                .with("PKG_CONFIG_PATH", folder.resolve("ibid/lib/pkgconfig"))
                .output();

        assertThat(command(folder.resolve("app")).output()).contains("{\"n\":7}");
    }

    @ParameterizedTest
    @ValueSource(ints = {17, 23})
    void the_guide_runs_with_the_sdk_compiled_from_source(int standard) throws Exception {
        String options = "set(CMAKE_CXX_STANDARD " + standard + ")\nfind_package(nlohmann_json REQUIRED)\n";
        String project = PROJECT.replace("add_executable", options + "add_executable");
        Files.writeString(
                folder.resolve("CMakeLists.txt"),
                project + GUIDE.blocks("cmake").getFirst());

        try (NotesServer server = new NotesServer(folder)) {
            Path source = writeGuide();
            Files.writeString(source, server.withPort(Files.readString(source)));
            Path app = buildWithCmake(folder).resolve("app");
            server.assertSync(
                    List.of(command(app).arguments("ann"), command(app).arguments("bob")));
        }
    }

    @Test
    void the_example_shares_its_list_with_java() throws Exception {
        int port = FreePort.choose();
        Path screen = folder.resolve("screen.txt");
        DittoConfig config = new DittoConfig.Builder("tasks")
                .persistenceDirectory(folder.resolve("java").toString())
                .build();
        Process tasks = command(buildWithCmake(EXAMPLE).resolve("tasks"))
                .arguments("--data", "ann", "--listen", port)
                .outputTo(screen)
                .start();
        try (Ditto java = DittoFactory.create(config);
                Writer keys = tasks.outputWriter(UTF_8)) {
            java.updateTransportConfig(transports -> transports.connect().addTcpServers("127.0.0.1:" + port));
            java.sync.registerSubscription("SELECT * FROM tasks");
            java.sync.start();
            keys.append("add milk\n").flush();
            String tickOff = "UPDATE tasks SET done = true WHERE title = 'milk' AND NOT deleted AND createdAt > 0";
            Wait.until(() -> !java.store.execute(tickOff).mutatedDocumentIds().isEmpty());
            Wait.until(() -> Files.readString(screen), text -> text.contains("1 [x] milk"));
            keys.append("remove 1\n").flush();
            Wait.until(() -> !java.store
                    .execute("SELECT * FROM tasks WHERE deleted")
                    .getItems()
                    .isEmpty());
        }
        assertThat(tasks.waitFor()).as(Files.readString(screen)).isZero();
    }

    private void copyPackage() throws Exception {
        Command.of("cp", "-RL", sdk.unpacked(), folder.resolve("ibid")).output();
    }

    /** The program must find the library by the path that the package has given to the linker. */
    private Command command(Path program) throws Exception {
        return Command.of(program).in(folder).with(sdk.driver().environment()).without("LD_LIBRARY_PATH");
    }

    private Path buildWithCmake(Path project) throws Exception {
        Path cmake = Programs.require("cmake");
        Programs.require("make");
        Path build = folder.resolve("build");
        Command.of(cmake, "-S", project, "-B", build, "-DCMAKE_PREFIX_PATH=" + sdk.unpacked())
                .with("CXXFLAGS", CppSdk.OPTIONS)
                .output();
        Command.of(cmake, "--build", build).output();
        return build;
    }

    /** The guide's first block is a program, and each further one becomes the body of a function. */
    private Path writeGuide() throws IOException {
        StringBuilder program = new StringBuilder(GUIDE.blocks("cpp").getFirst()).append(SNIPPETS_HEAD);
        List<String> snippets = GUIDE.snippetsWithTest("cpp", 1);
        for (int i = 0; i < snippets.size(); i++) {
            program.append("void block%d(std::shared_ptr<ditto::Ditto> ditto, ditto::Store &store) {%n".formatted(i))
                    .append("(void)ditto; (void)store;%n%s}%n".formatted(snippets.get(i)));
        }
        return Files.writeString(folder.resolve("app.cpp"), program);
    }
}
