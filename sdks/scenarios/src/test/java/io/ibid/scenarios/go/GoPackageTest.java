package io.ibid.scenarios.go;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.scenarios.GuidePage;
import io.ibid.scenarios.NotesServer;
import io.ibid.scenarios.SdkPackage;
import io.ibid.scenarios.TaskListExample;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.GuideTabs;
import io.ibid.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide and the example's page in a new folder, which has only the package. */
@Tag("long")
final class GoPackageTest {
    private static final GuidePage GUIDE = GuidePage.of("go");

    private static final String SNIPPETS_HEAD = """
            package main

            import ("context"; "errors"; "log"; "time"; "example.com/ibid/ditto")

            func currentToken() string { return "ann" }
            var key []byte
            var sharedKey string
            """;

    /** A program that needs the library, with a placeholder for the package that has the function Version. */
    private static final String PRINT_VERSION = """
            package main

            import ("fmt"; sdk "%s")

            func main() { fmt.Println("release", sdk.Version() != "") }
            """;

    @TempDir
    Path folder;

    private Path app;

    @AutoClose
    private NotesServer server;

    @BeforeEach
    void writePackage() throws Exception {
        server = new NotesServer(folder);
        Programs.require("go");
        app = Files.createDirectory(folder.resolve("app"));
        SdkPackage.command(new GoSdk().sources(), "0.0.0", folder, app).output();
    }

    @Test
    void the_steps_of_the_guide_build_an_app_that_syncs() throws Exception {
        Files.writeString(
                app.resolve("main.go"), server.withPort(GUIDE.blocks("go").getFirst()));
        StringBuilder snippets = new StringBuilder(SNIPPETS_HEAD);
        for (String snippet : GUIDE.snippets("go", 1)) {
            snippets.append("func _(ctx context.Context, db *ditto.Ditto) error {{\n" + snippet + "return nil\n}}\n");
        }
        Files.writeString(app.resolve("snippets.go"), snippets);
        Files.copy(
                Checkout.ROOT.resolve("examples/go/main.go"),
                Files.createDirectory(app.resolve("example")).resolve("main.go"));

        shell(GUIDE.installation(app)).output();
        server.assertSync(List.of(shell("exec " + GUIDE.starts().getFirst())));
        Files.writeString(app.resolve("notes_test.go"), GuideTabs.test("go"));
        shell("go vet . ./example").output();
        assertThat(shell("go test -v .").output()).contains("--- PASS: TestANoteIsStored");
    }

    @Test
    void a_vendored_app_runs_with_only_the_library_beside_it() throws Exception {
        Files.writeString(
                app.resolve("main.go"), server.withPort(GUIDE.blocks("go").getFirst()));
        shell(GUIDE.installation(app) + "go mod vendor\n" + GUIDE.script("dist/"))
                .with("GOFLAGS", "-buildvcs=false")
                .output();
        Path shipped = Files.move(app.resolve("dist"), folder.resolve("shipped"));
        FileTree.delete(app);

        assertThat(Files.readString(shipped.resolve("notes"), ISO_8859_1).contains(app.toString()))
                .as("the binary has the path of its build")
                .isFalse();
        server.assertSync(GUIDE.starts().stream()
                .map(start -> Command.shell("exec " + start).in(shipped).withoutVariables())
                .toList());

        Files.delete(shipped.resolve("libibid.so"));
        assertThat(Command.shell("./notes ann 2>&1")
                        .in(shipped)
                        .withoutVariables()
                        .run()
                        .output())
                .contains("Copy libibid.so for linux/");
    }

    @Test
    void a_program_with_the_former_import_path_still_runs() throws Exception {
        Files.writeString(app.resolve("main.go"), PRINT_VERSION.formatted("ibid/ditto"));
        assertThat(shell("""
                        tar -xzf ibid-go-*.tar.gz
                        go mod init old && go mod edit -replace ibid=./ibid-go && go mod tidy
                        go run .
                        go build -o dist/old .  && cp ibid-go/ditto/libibid.so dist/
                        rm -r ibid-go
                        dist/old
                        """).output()).containsSubsequence("release true", "release true");
    }

    /** A module from a proxy has only the files of the repository. */
    @Test
    void another_module_depends_on_the_module_without_its_library() throws Exception {
        Files.writeString(app.resolve("main.go"), PRINT_VERSION.formatted("example.com/shop"));
        Files.writeString(Files.createDirectory(app.resolve("shop")).resolve("shop.go"), """
                package shop

                import "example.com/ibid/ditto"

                var Version = ditto.Version
                """);
        assertThat(shell("""
                        tar -xzf ibid-go-*.tar.gz
                        mkdir lib && mv ibid-go/ditto/libibid.so lib
                        (cd shop && go mod init example.com/shop && go mod edit -require example.com/ibid@v0.0.0)
                        go mod init app && go mod edit -replace example.com/shop=./shop -replace example.com/ibid=./ibid-go
                        go mod tidy
                        LD_LIBRARY_PATH=$PWD/lib go run .
                        """).output()).contains("release true");

        assertThat(shell("GOFLAGS= CGO_ENABLED=0 go build . 2>&1")
                        .run()
                        .output()
                        .lines())
                .hasSize(2)
                .last(STRING)
                .contains("Ibid_needs_cgo");
    }

    @Test
    void the_example_shares_its_list_with_java() throws Exception {
        for (String file : List.of("go.mod", "go.sum", "main.go")) {
            Files.copy(Checkout.ROOT.resolve("examples/go").resolve(file), app.resolve(file));
        }
        shell("tar -xzf ibid-go-*.tar.gz; go build -o list .").output();
        TaskListExample.assertSharesListWithJava(Command.of(app.resolve("list")).in(app), folder);
    }

    private Command shell(String script) {
        return Command.shell("set -e\n" + script).in(app).with(GoSdk.BUILD).without("LD_LIBRARY_PATH");
    }
}
