package io.ibid.scenarios.dart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.scenarios.GuidePage;
import io.ibid.scenarios.NotesServer;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.Writer;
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
    private static final Path EXAMPLE = Checkout.ROOT.resolve("examples/dart");

    private static final String SNIPPETS_HEAD = """
            import 'dart:io';
            import 'dart:isolate';

            import 'package:ibid/ibid.dart';

            /// The function that the app supplies.
            Future<String> currentToken() async => 'ann';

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
        // The library for HotSpot comes without the licences of an archive.
        Path library =
                Files.createDirectories(folder.resolve("native/licenses")).getParent();
        Files.copy(Checkout.ROOT.resolve("LICENSE"), library.resolve("LICENSE"));
        Files.createSymbolicLink(library.resolve("lib"), NativeLibrary.folder().resolve("lib"));
        app = Files.createDirectory(folder.resolve("my app"));
        Command.of("bash", "package.sh")
                .in(dart.sources())
                .with("IBID_VERSION", "0.0.0")
                .with("IBID_PLATFORM", "linux-x64")
                .with("IBID_NATIVE", library)
                .with("IBID_OUT", app)
                .with("IBID_WORK", Files.createDirectory(folder.resolve("work")))
                .output();
    }

    @Test
    void the_guide_installs_runs_and_compiles() throws Exception {
        List<String> programs = GUIDE.blocks("dart");
        Files.writeString(app.resolve("main.dart"), server.withPort(programs.getFirst()));
        StringBuilder snippets = new StringBuilder(SNIPPETS_HEAD);
        for (String snippet : programs.subList(1, programs.size())) {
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
    void the_example_shares_its_list_with_java() throws Exception {
        Files.copy(EXAMPLE.resolve("pubspec.yaml"), app.resolve("pubspec.yaml"));
        Files.copy(EXAMPLE.resolve("bin/tasks.dart"), app.resolve("tasks.dart"));
        shell("tar -xzf ibid-dart-*.tar.gz").output();
        int port = FreePort.choose();
        Path screen = folder.resolve("screen.txt");
        DittoConfig config = new DittoConfig.Builder("tasks")
                .persistenceDirectory(folder.resolve("java").toString())
                .build();
        Process list = dart.dart("run", "tasks.dart", "--data", "ann", "--listen", port)
                .in(app)
                .with("IBID_LAN_INTERFACES", "none")
                .with("IBID_BLUETOOTH_ADAPTER", "none")
                .outputTo(screen)
                .start();
        try (Ditto java = DittoFactory.create(config);
                Writer keys = list.outputWriter(UTF_8)) {
            java.updateTransportConfig(transports -> {
                transports.setAllPeerToPeerEnabled(false);
                transports.connect().addTcpServers("127.0.0.1:" + port);
            });
            java.sync.registerSubscription("SELECT * FROM tasks");
            java.sync.start();
            keys.append("add milk\n").flush();
            String tickOff = "UPDATE tasks SET done = true WHERE title = 'milk' AND NOT deleted AND createdAt > 0";
            Wait.until(() -> !java.store.execute(tickOff).mutatedDocumentIds().isEmpty());
            Wait.until(() -> Files.readString(screen), text -> text.contains("1 [x] milk"));
        }
        assertThat(list.waitFor()).isZero();
    }

    private Command shell(String script) {
        return Command.shell("set -e\n" + script).in(app).with(DartSdk.QUIET).without("LD_LIBRARY_PATH");
    }
}
