package io.ibid.scenarios.dart;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.scenarios.GuidePage;
import io.ibid.scenarios.NotesServer;
import io.ibid.scenarios.SdkPackage;
import io.ibid.scenarios.TaskListExample;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide and the example's page in a new folder, which has only the package. */
@Tag("long")
final class DartPackageTest {
    private static final GuidePage GUIDE = GuidePage.of("dart");
    private static final GuidePage PLATFORMS = new GuidePage(Checkout.ROOT.resolve("docs/reference/native-library.md"));
    private static final Path EXAMPLE = Checkout.ROOT.resolve("examples/dart");

    private static final String SNIPPETS_HEAD = """
            import 'dart:io';
            import 'dart:isolate';
            import 'dart:typed_data';

            import 'package:ibid/ibid.dart';

            /// The function that the app supplies.
            Future<String> currentToken() async => 'ann';

            /// The key that encrypts the database.
            final key = Uint8List(32);

            /// The key of the mesh.
            final sharedKey = File('shop.pem').readAsStringSync();

            /// The snippets of the guide.
            final List<Future<void> Function(Ditto)> snippets = [
            """;

    private final DartSdk dart = new DartSdk();

    @TempDir
    Path folder;

    private Path app;

    @AutoClose
    private NotesServer server;

    @BeforeEach
    void writePackage() throws Exception {
        server = new NotesServer(folder);
        Programs.require("dart");
        app = Files.createDirectory(folder.resolve("my app"));
        SdkPackage.command(dart.sources(), "0.0.0", folder, app).output();
    }

    @Test
    void the_steps_of_the_guide_build_an_app_that_syncs() throws Exception {
        Files.writeString(
                app.resolve("main.dart"), server.withPort(GUIDE.blocks("dart").getFirst()));
        StringBuilder snippets = new StringBuilder(SNIPPETS_HEAD);
        for (String snippet : GUIDE.snippetsWithTest("dart", 1)) {
            snippets.append("(ditto) async {{\n" + snippet + "}},\n");
        }
        Files.writeString(app.resolve("snippets.dart"), snippets + "];\n");
        Files.copy(EXAMPLE.resolve("bin/tasks.dart"), app.resolve("tasks.dart"));
        Files.copy(Checkout.ROOT.resolve("dev/bench/native/reads/dart/reads.dart"), app.resolve("reads.dart"));
        Files.copy(dart.sources().resolve("analysis_options.yaml"), app.resolve("analysis_options.yaml"));

        shell(GUIDE.installation(app)).output();
        server.assertSync(List.of(shell("exec " + GUIDE.starts().getFirst())));
        shell("dart analyze --fatal-infos *.dart").output();
    }

    @Test
    void an_executable_runs_with_only_the_library_beside_it() throws Exception {
        Files.writeString(
                app.resolve("main.dart"), server.withPort(GUIDE.blocks("dart").getFirst()));
        shell(GUIDE.installation(app) + GUIDE.script("dist/")).output();
        Path shipped = Files.move(app.resolve("dist"), folder.resolve("shipped"));
        FileTree.delete(app);
        Function<String, Command> notes =
                user -> Command.of(shipped.resolve("notes"), user).in(folder).withoutVariables();
        server.assertSync(List.of(notes.apply("ann"), notes.apply("bob")));

        Files.delete(shipped.resolve("libibid.so"));
        Path errors = folder.resolve("errors.txt");
        assertThat(notes.apply("ann").errorsTo(errors).run().code()).isNotZero();
        assertThat(errors).content().contains("Copy native/libibid.so of the package ibid beside the executable");
    }

    @Test
    void the_build_hook_bundles_the_library() throws Exception {
        Files.writeString(
                app.resolve("main.dart"), server.withPort(GUIDE.blocks("dart").getFirst()));
        shell(GUIDE.installation(app) + PLATFORMS.script("ibid_bundle")).output();
        Path shipped = Files.move(app.resolve("build/bundle"), folder.resolve("shipped"));
        FileTree.delete(app);
        server.assertSync(List.of(
                Command.of(shipped.resolve("bin/notes"), "ann").in(folder).withoutVariables()));
    }

    @Test
    void the_example_shares_its_list_with_java() throws Exception {
        Files.copy(EXAMPLE.resolve("pubspec.yaml"), app.resolve("pubspec.yaml"));
        Files.copy(EXAMPLE.resolve("bin/tasks.dart"), app.resolve("tasks.dart"));
        shell("tar -xzf ibid-dart-*.tar.gz").output();
        TaskListExample.assertSharesListWithJava(dart.dart("run", "tasks.dart").in(app), folder);
    }

    private Command shell(String script) {
        return Command.shell("set -e\n" + script).in(app).with(DartSdk.QUIET).without("LD_LIBRARY_PATH");
    }
}
