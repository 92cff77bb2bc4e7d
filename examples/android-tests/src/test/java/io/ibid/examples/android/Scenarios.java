package io.ibid.examples.android;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What the example must do at any API level, shrunk or not. */
record Scenarios(Path folder, int api, String phoneClassPath) {
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String TOKEN = "PASTE_TOKEN";

    /** A login over TLS, a lost network, and a kill with an undelivered task. */
    void syncWithServer() throws Exception {
        try (Program server = startServer();
                Network network = new Network(portOf(server));
                Ditto office = logIn(portOf(server))) {
            asset("server.txt", "https://127.0.0.1:" + network.port());
            asset("token.txt", TOKEN);
            asset("schema.dql", Files.readString(Path.of("../shared/schema.dql")));
            asset("ca.pem", Files.readString(folder.resolve("server/ca.pem")));
            try (Phone phone = new Phone(folder, api, phoneClassPath)) {
                phone.perform("add milk");
                phone.shows("[milk] nearby=0 server=true");
                awaitTask(office, "title = 'milk'");

                disconnect(phone, network);
                phone.perform("add eggs");
                office.store.execute("UPDATE tasks SET done = true");
                phone.shows("[eggs*, milk] nearby=0 server=false");
                connect(phone, network);
                phone.shows("[eggs, milk done] nearby=0 server=true");

                disconnect(phone, network);
                phone.perform("add tea");
            }
            try (Phone restarted = new Phone(folder, api, phoneClassPath)) {
                // The kill may have lost the last acknowledgement, so the eggs may have a star again.
                restarted.says("tea*] nearby=0 server=false");
                connect(restarted, network);
                restarted.shows("[eggs, milk done, tea] nearby=0 server=true");
                awaitTask(office, "title = 'tea'");
            }
        }
    }

    /** The phone and the example {@code tasks} find each other by mDNS. Robolectric enforces no permission, so the lock shows its effect. */
    void syncWithTerminal() throws Exception {
        Path key = asset("shared-key.pem", SharedKey.generatePem());
        try (Phone phone = new Phone(folder, api, phoneClassPath)) {
            phone.perform("add milk");
            phone.shows("[milk*] nearby=0");
            phone.says("without [android.permission."
                    + (api >= 37 ? "ACCESS_LOCAL_NETWORK" : "CHANGE_WIFI_MULTICAST_STATE"));
            phone.perform("await-locks 0");
            phone.perform("grant");
            phone.perform("resume");
            phone.perform("await-locks 1");
            shareTasks(phone, key);
            phone.perform("reflect");
            assertThat(phone.output()).doesNotContain("E/Ibid");
        }
    }

    private void shareTasks(Phone phone, Path key) throws IOException {
        Path source = Path.of("../tasks/Tasks.java").toAbsolutePath();
        try (Program terminal = new Program(folder, "-cp", CLASS_PATH, source, "--shared-key", key)) {
            terminal.says("1 [ ] milk");
            terminal.type("add eggs");
            phone.shows("[eggs, milk] nearby=1");
            phone.perform("tick eggs");
            phone.perform("remove milk");
            terminal.says("1 [x] eggs");
        }
    }

    private static void disconnect(Phone phone, Network network) throws IOException {
        network.lose();
        phone.perform("disconnect");
    }

    private static void connect(Phone phone, Network network) throws IOException {
        network.regain();
        phone.perform("connect");
    }

    private Path asset(String name, String text) throws IOException {
        return Files.writeString(
                Files.createDirectories(folder.resolve("assets")).resolve(name), text);
    }

    private Program startServer() throws IOException {
        return new Program(
                folder,
                "-cp",
                CLASS_PATH,
                "io.ibid.cli.Main",
                "serve",
                "--data=server",
                "--database=tasks",
                "--http=127.0.0.1:0",
                "--peer=127.0.0.1:0",
                "--tls",
                "--dev-token=" + TOKEN);
    }

    private static int portOf(Program server) throws IOException {
        server.says(" database=tasks");
        return Integer.parseInt(server.output().replaceFirst("(?s).*ready http=\\S+:(\\d+) .*", "$1"));
    }

    /** A device that the phone reaches only through the server. */
    private Ditto logIn(int port) {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("tasks")
                .serverConnect("https://127.0.0.1:" + port)
                .serverCaFile(folder.resolve("server/ca.pem"))
                .persistenceDirectory(folder.resolve("office").toString())
                .build());
        ditto.getAuth()
                .setExpirationHandler((it, timeLeft) -> it.getAuth()
                        .login(TOKEN, DittoAuthenticationProvider.development())
                        .thenAccept(login -> assertThat(login.exception()).isNull()));
        ditto.sync.registerSubscription("SELECT * FROM tasks");
        ditto.sync.start();
        return ditto;
    }

    private static void awaitTask(Ditto ditto, String condition) {
        Wait.until(
                condition,
                () -> ditto.store
                                .execute("SELECT * FROM tasks WHERE " + condition)
                                .getItems()
                                .size()
                        == 1);
    }
}
