package io.ibid.scenarios.flutter;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.scenarios.GuidePage;
import io.ibid.scenarios.ShopServer;
import io.ibid.testkit.Command;
import io.ibid.testkit.Reads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the package's tests, the example and the guide in Flutter's engine. */
@Tag("long")
@Reads("docs/guide/flutter.md")
final class FlutterWidgetsTest {
    @TempDir
    Path folder;

    private FlutterApp app;

    @BeforeEach
    void createTheExample() throws Exception {
        app = FlutterApp.createIn(folder);
        Command.of("cp", "-R", FlutterApp.EXAMPLE.resolve("lib"), FlutterApp.SOURCES.resolve("test"), app.folder())
                .output();
    }

    @Test
    void the_widget_tests_pass() throws Exception {
        Path kernel = app.compile(Path.of("test/main.dart"));
        try (ShopServer server = ShopServer.withoutTls(folder)) {
            FlutterApp.assertPasses(app.engine(kernel).with("SERVER_URL", server.url()));
        }
    }

    @Test
    void a_hot_restart_keeps_only_committed_writes() throws Exception {
        Path kernel = app.compile(Path.of("test/hot_restart.dart"));
        assertThat(app.engine(kernel, "--run-forever").with("KERNEL", kernel).output())
                .contains("shown: committed committed committed committed.");
        assertThat(app.folder().resolve("data/com.example.restart")).isNotEmptyDirectory();
    }

    @Test
    void the_app_of_the_guide_passes_its_test() throws Exception {
        List<String> programs = GuidePage.of("flutter").blocks("dart");
        Files.writeString(app.folder().resolve("lib/main.dart"), programs.getFirst());
        Path test = app.folder().resolve("test/notes_test.dart");
        Files.writeString(test, programs.getLast().replace("package:notes/", "package:tasks/"));
        FlutterApp.assertPasses(app.engine(app.compile(test)));
    }

    @Test
    void the_sources_pass_the_analyzer() throws Exception {
        Command.of("cp", FlutterApp.SOURCES.resolveSibling("dart/analysis_options.yaml"), app.folder())
                .output();
        app.dart("analyze", "--fatal-infos", "lib", "test", "ibid-flutter/lib").output();
    }
}
