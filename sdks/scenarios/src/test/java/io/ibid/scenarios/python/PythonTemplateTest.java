package io.ibid.scenarios.python;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ibid.cli.Main;
import io.ibid.scenarios.GuidePage;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.OpenTerminal;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes the template with {@code ibid new}, and follows its README. */
@Tag("long")
@Reads({"examples/python", "examples/shared"})
final class PythonTemplateTest {
    private static final String READER = """
            {"authenticated": true, "userID": "guest", "expirationSeconds": 3600, "permissions": {
              "read": {"everything": true, "queriesByCollection": {}},
              "write": {"everything": false, "queriesByCollection": {}}}}""";

    private static PythonApp app;

    private String address;
    private HttpServer webhook;

    @TempDir
    Path folder;

    @BeforeAll
    static void writeAndInstall(@TempDir Path shared) throws Exception {
        app = new PythonApp(shared.resolve("my app"));
        String printed = Command.java(Main.class, "-XX:TieredStopAtLevel=1", "-Dibid.home=" + Checkout.ROOT)
                .arguments("new", app.folder(), "--template=python", "--release", PythonApp.writeRelease(shared))
                .output();
        String installation = new GuidePage(app.folder().resolve("README.md")).script("pip install");
        assertThat(printed).contains(installation.indent(2));
        app.shell(installation).output();
    }

    @BeforeEach
    void startWebhook() throws IOException {
        address = "127.0.0.1:" + FreePort.choose();
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", call -> {
            call.sendResponseHeaders(200, 0);
            call.getResponseBody().write(READER.getBytes(UTF_8));
            call.close();
        });
        webhook.start();
    }

    @AfterEach
    void stopWebhook() {
        webhook.stop(0);
    }

    @Test
    void its_own_tests_pass() throws Exception {
        assertThat(app.shell(".venv/bin/python -m unittest 2>&1").output()).contains("Ran 2 tests");
    }

    @Test
    void offline_work_reaches_a_second_device_after_a_restart() throws Exception {
        assertThat(device("ann").reading("add\ndone 7\nadd buy\033milk\n").output())
                .contains("title fails CHECK", "No task has the number \"7\"", "1 not synced. The work is saved");
        try (OpenTerminal server = serve();
                OpenTerminal ann = OpenTerminal.of(device("ann"), folder);
                OpenTerminal bob = OpenTerminal.of(device("bob"), folder)) {
            bob.awaitText("1 [ ] buy milk");
            bob.type("done 1");
            ann.awaitText("1 [x] buy milk");
            ann.awaitText("--- Online\n");
            try (OpenTerminal twin = OpenTerminal.of(device("ann"), folder)) {
                twin.awaitText("A second device needs a name of its own");
            }
        }
    }

    @Test
    void the_app_shows_a_rejected_login_and_refused_work() throws Exception {
        try (OpenTerminal server = serve();
                OpenTerminal stranger = OpenTerminal.of(device("stranger").with("TASKS_TOKEN", "wrong"), folder);
                OpenTerminal guest = OpenTerminal.of(
                        device("guest").with("TASKS_PROVIDER", "staff").with("DITTO_FORBIDDEN_WRITES", "WARN"),
                        folder)) {
            stranger.awaitText("rejected");
            guest.type("add Tea");
            guest.awaitText("Refused (permissionDenied): Tea");
            guest.type("discard\nquit");
            assertThat(guest.process().waitFor()).isZero();
            assertThat(guest.screen()).content().doesNotContain("The work is saved", "Traceback");
        }
    }

    private Command device(String name) {
        return app.python("main.py", name).with("TASKS_SERVER", "http://" + address);
    }

    private OpenTerminal serve() throws IOException {
        Command serve = Command.java(Main.class, "-XX:TieredStopAtLevel=1")
                .arguments("serve", "--config=server.yaml", "--http", address, "--data", folder.resolve("server"))
                .arguments("--archive", folder.resolve("archive"))
                .arguments("--auth-webhook=staff=http://127.0.0.1:"
                        + webhook.getAddress().getPort())
                .in(app.folder());
        OpenTerminal server = OpenTerminal.of(serve, folder);
        server.awaitText("ready http=");
        return server;
    }
}
