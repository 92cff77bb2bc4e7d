package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the numbered steps of docs/operations/deploying.md with the archive of this build. It runs every {@code sh}
 * block in order, and repeats one that is followed by a {@code text} block until it prints that text. It then loses the
 * disk, and restores as docs/operations/backup.md says. {@code deployment-machine.sh} lists the substitutes for parts
 * of a real machine.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class DeploymentTest {
    private static final Path ARCHIVES = Path.of(Objects.requireNonNull(System.getProperty("ibid.archives")));
    private static final Path PAGE = Project.ROOT.resolve("docs/operations/deploying.md");
    private static final Path BACKUP_PAGE = Project.ROOT.resolve("docs/operations/backup.md");
    private static final Path MACHINE =
            Project.ROOT.resolve("dev/distribution/src/test/resources/deployment-machine.sh");
    private static final Path TENANTS = MACHINE.resolveSibling("deployment-tenants.sh");
    private static final String ARCHIVE = Archive.NAME + ".tar.gz";
    private static final Pattern ROUTE = Pattern.compile("`(GET|POST|PUT|DELETE) (/[\\w/{}.-]*)`");
    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)\n```(?:\n```text\n(.*?)\n```)?", Pattern.DOTALL);

    /** Ages one backup beyond the page's 14 days and another not quite, and then makes the next night's backup. */
    private static final String NEXT_BACKUP = """
        touch -d '15 days ago' /var/backups/ibid/expired-Z.backup
        touch -d '13 days ago' /var/backups/ibid/kept-Z.backup
        systemctl start ibid-backup
        """;

    /** Writes a dish that no backup and no device has, waits until it is archived, and empties the server's disk. */
    private static final String LOSE_THE_DISK = """
        ibid dql "INSERT INTO menu DOCUMENTS ({'_id': 1, 'name': 'pie'})"
        await_output 'ibid doctor --format json | grep -o "archiveLagMs.:[0-9]*"' 'archiveLagMs":0'
        systemctl kill --signal KILL ibid
        find /var/lib/ibid -mindepth 1 -delete
        """;

    private static final String FIND_THE_DISH = """
        await_output 'ibid dql --format json "SELECT name FROM menu"' '{"name":"pie"}'
        """;

    private final int httpsPort = Project.freePort();
    private final int proxiedPort = Project.freePort();

    @TempDir
    private Path folder;

    DeploymentTest() throws IOException {}

    @Test
    void the_page_leads_to_a_server_that_survives_a_lost_disk() throws Exception {
        Path root = folder.resolve("root");

        String output = machine(numberedSteps() + LOSE_THE_DISK + restoreSteps() + FIND_THE_DISH + NEXT_BACKUP)
                .output();

        assertThat(output).contains("restored shops at commit");
        assertThat(root.resolve("run/ibid.log")).content().doesNotContain("\"level\":\"ERROR\"");
        assertThat(root.resolve("var/lib").toFile().list())
                .as("each restore has moved the data folder to a name of its own")
                .hasSize(3);
        Path backups = root.resolve("var/backups/ibid");
        assertThat(backups.resolve("latest.backup")).isNotEmptyFile();
        assertThat(backups.resolve("kept-Z.backup")).exists();
        assertThat(backups.resolve("expired-Z.backup")).doesNotExist();
    }

    /** Continues with the sections on a proxy and on tenants. {@code deployment-tenants.sh} has the parts that are on no page. */
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void two_tenants_behind_nginx_keep_their_secrets() throws Exception {
        Path nginx = Programs.require("nginx");
        Programs.require("ss");
        Programs.require("postgres", LocalPostgres.find());
        Files.writeString(folder.resolve("nginx.conf"), nginxConfiguration());
        Files.write(folder.resolve("routes.txt"), routes());
        String steps = String.join(
                "\n",
                numberedSteps(),
                "kill $!; . " + quoted(TENANTS.toString()),
                stepsOf(between(PAGE, "## Run behind a proxy", "```nginx")),
                "start_proxy",
                tenantSteps("shop"),
                tenantSteps("cafe"),
                "fill_tenants; use_a_restored_copy; await_archive",
                LOSE_THE_DISK,
                restoreSteps(),
                FIND_THE_DISH,
                stepsOf(between(BACKUP_PAGE, "Set [the three variables]", "```sh\nibid doctor")),
                "check_that_all_has_returned; visit_as_strangers");
        HttpServer webhook = startWebhook(folder.resolve("webhook.txt"));
        try (LocalPostgres postgres = LocalPostgres.create("fsync=off")) {
            Command machine = machine(steps)
                    .with("NGINX", nginx)
                    .with("COPY_PORT", Project.freePort())
                    .with("WEBHOOK_PORT", webhook.getAddress().getPort());
            postgres.client("psql", "postgres").environment().forEach((name, value) -> {
                if (name.startsWith("PG")) {
                    machine.with(name, value);
                }
            });
            machine.with("PATH", LocalPostgres.find().orElseThrow() + ":" + System.getenv("PATH"))
                    .output();
        } finally {
            webhook.stop(0);
        }

        assertThatStrangersHaveReadNothing();
        assertThatNoSecretHasLeaked();
    }

    private void assertThatStrangersHaveReadNothing() throws IOException {
        List<String> responses = Files.readAllLines(folder.resolve("stranger.txt"));
        assertThat(responses).noneMatch(Pattern.compile("soup|stew|mocha").asPredicate());
        assertThat(responses.stream().filter(line -> line.startsWith("status ")))
                .hasSize(routes().size() * 6)
                .filteredOn(line -> line.startsWith("status 2"))
                .isNotEmpty()
                .allMatch(line -> line.matches("status 200 GET /(health|ready|openapi.json|_ditto/auth/cert)"));
    }

    private void assertThatNoSecretHasLeaked() throws IOException {
        List<String> secrets = Files.readAllLines(folder.resolve("secrets.txt"));
        assertThat(secrets).hasSize(9).allMatch(secret -> secret.length() > 10);
        List<Path> files = new ArrayList<>(List.of(
                folder.resolve("documents.txt"), folder.resolve("webhook.txt"), folder.resolve("stranger.txt")));
        try (Stream<Path> logs = Files.list(folder.resolve("root/run"))) {
            logs.filter(file -> file.toString().endsWith(".log")).forEach(files::add);
        }
        for (Path file : files) {
            assertThat(file).content().as(file.toString()).doesNotContain(secrets);
        }
    }

    /** Returns the method and a path of each route in the reference. */
    private static List<String> routes() throws IOException {
        return ROUTE.matcher(Files.readString(Project.ROOT.resolve("docs/reference/http.md")))
                .results()
                .map(route -> route.group(1) + " " + route.group(2).replaceAll("\\{\\w+}", "orders"))
                .distinct()
                .toList();
    }

    /** Starts a receiver of feeds, which adds a line with the path and the body of each request to a file. */
    private static HttpServer startWebhook(Path file) throws IOException {
        Files.createFile(file);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                Files.writeString(
                        file,
                        exchange.getRequestURI() + " " + body.replace('\n', ' ') + "\n",
                        StandardOpenOption.APPEND);
                exchange.sendResponseHeaders(200, -1);
            }
        });
        server.start();
        return server;
    }

    /** Returns the page's block with this test's addresses and files, inside what a distribution's nginx.conf provides. */
    private String nginxConfiguration() throws IOException {
        String block = between(PAGE, "map $http_upgrade", "```")
                .replace("listen 443", "listen 127.0.0.1:" + httpsPort)
                .replace(":4080", ":" + proxiedPort)
                .replace("/etc/ssl/certs/sync.example.com.pem", "proxy.pem")
                .replace("/etc/ssl/private/sync.example.com.key", "proxy.key");
        return """
                daemon off; master_process off; pid nginx.pid; error_log stderr;
                events {}
                http {
                access_log root/run/nginx-access.log;
                client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
                """ + block + "}\n";
    }

    /** Returns the steps that create a tenant, and keeps the key that the last one prints. */
    private static String tenantSteps(String tenant) throws IOException {
        String steps = stepsOf(between(PAGE, "## Host several databases", "Beside its"))
                .replace("shop", tenant);
        return steps.strip() + " --format json | sed -E 's/.*\"key\":\"([^\"]+)\".*/\\1/' > " + tenant + ".key";
    }

    private static String numberedSteps() throws IOException {
        String page = between(PAGE, "## 1. ", "## Use your own certificate");
        assertThat(page).as("the page installs the version of this build").contains(ARCHIVE);
        return stepsOf(page);
    }

    private static String restoreSteps() throws IOException {
        return stepsOf(
                between(BACKUP_PAGE, "### 1. ", "```text") + between(BACKUP_PAGE, "### 3. ", "After a few seconds"));
    }

    private Command machine(String steps) throws IOException, InterruptedException {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createSymbolicLink(folder.resolve(ARCHIVE), ARCHIVES.resolve(ARCHIVE));
        return new Command(folder, "bash", MACHINE, Files.writeString(folder.resolve("steps.sh"), steps))
                .with("ROOT", folder.resolve("root"))
                .with("SERVICE_USER", serviceUser())
                .with("HTTPS_PORT", httpsPort)
                .with("PROXIED_PORT", proxiedPort)
                .with("PEER_PORT", Project.freePort())
                .with("LOGIN_PORT", Project.freePort())
                .with("DEVICE_PORT", Project.freePort());
    }

    private static String between(Path page, String start, String end) throws IOException {
        String text = Files.readString(page);
        assertThat(text).containsSubsequence(start, end);
        int from = text.indexOf(start);
        return text.substring(from, text.indexOf(end, from));
    }

    private static String stepsOf(String page) {
        String steps =
                BLOCK.matcher(page).results().map(DeploymentTest::step).collect(Collectors.joining("\n", "", "\n"));
        assertThat(steps)
                .as("each URL is one that the test keeps on this machine")
                .doesNotContainPattern("://(?!\\$HOST|127\\.0\\.0\\.1|0\\.0\\.0\\.0:443)");
        return steps;
    }

    private static String step(MatchResult block) {
        String expected = block.group(2);
        return expected == null ? block.group(1) : "await_output " + quoted(block.group(1)) + " " + quoted(expected);
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    /**
     * Returns the user that runs the service. Only a separate user proves that the server may use the files that the
     * steps create, but switching to one needs root.
     */
    private String serviceUser() throws IOException, InterruptedException {
        String probe =
                "setpriv --reuid nobody --regid \"$(id -g nobody)\" --clear-groups \"$JAVA_HOME/bin/java\" -version";
        boolean canSwitch = new Command(folder, "sh", "-c", probe).run().code() == 0;
        return canSwitch ? "nobody" : System.getProperty("user.name");
    }
}
