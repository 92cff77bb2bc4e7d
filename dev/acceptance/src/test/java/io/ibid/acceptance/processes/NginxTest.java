package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the nginx configuration of docs/operations/deploying.md between a server and its clients: curl, and a device that
 * serves HTTPS itself.
 */
@Tag("long")
class NginxTest {
    private static final String TOKEN = "token-of-the-devices";
    private static final String CURL = "curl -sS --max-time 120 -H 'Authorization: Bearer " + Child.API_KEY + "' ";
    private static final String JSON = "-H 'Content-Type: application/json' ";

    @TempDir
    private Path folder;

    /** The start of a curl command line, up to the path. */
    private String toServer = "";

    private String toDevice = "";

    @Test
    void logins_sync_event_streams_and_uploads_pass_through_nginx() throws Exception {
        Path nginxProgram = Programs.require("nginx");
        Programs.require("curl");
        Programs.require("openssl");
        sh("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout proxy.key -out proxy.pem"
                + " -subj /CN=proxy -addext subjectAltName=IP:127.0.0.1");
        int port = FreePort.choose();
        String url = "https://127.0.0.1:" + port;
        try (Child server = start("serve", "--peer=127.0.0.1:0", "--trusted-proxy=127.0.0.1", "--max-body=64KiB")) {
            Files.writeString(folder.resolve("nginx.conf"), configuration(port, url(server)));
            Process nginx = Command.of(nginxProgram, "-p", folder, "-c", "nginx.conf", "-e", "stderr")
                    .outputTo(folder.resolve("nginx.log"))
                    .start();
            try (Child device = start(
                    "peer",
                    "--connect=" + url,
                    "--ca=" + folder.resolve("proxy.pem"),
                    "--subscribe=SELECT * FROM photos",
                    "--device-name=till",
                    "--fetch-attachments",
                    "--tls")) {
                toServer = CURL + "--cacert proxy.pem " + url;
                toDevice = CURL + "--cacert peer/ca.pem " + url(device);
                await(toServer + "/presence", "\"deviceName\":\"till\"");
                assertThat(sh(toDevice + "/presence"))
                        .contains("\"isConnectedToDittoServer\":true", "\"remotePeers\":[]");

                anObserverSeesTheWriteOfTheDevice();
                anAttachmentTravels(toServer, toDevice, 1);
                anAttachmentTravels(toDevice, toServer, 2);
                assertThat(sh(toServer + "/execute " + JSON + "--data-binary @1.bin"))
                        .contains("limit of 65536 bytes");
            } finally {
                nginx.destroy();
                nginx.waitFor();
            }
        }
    }

    private void anObserverSeesTheWriteOfTheDevice() throws Exception {
        Process observer = shell("exec " + toServer + "/api/v5/store/observe -N " + JSON
                + "-d '{\"statement\": \"SELECT * FROM photos\"}'");
        try (BufferedReader events = observer.inputReader(StandardCharsets.UTF_8)) {
            assertThat(events.lines().filter(line -> line.startsWith("data:")).findFirst())
                    .isPresent();
            insert(toDevice, "{\"_id\": \"written-on-the-device\"}");
            assertThat(events.lines().anyMatch(line -> line.contains("written-on-the-device")))
                    .isTrue();
        } finally {
            observer.destroy();
        }
    }

    /** The file is larger than nginx accepts by default. The other side fetches it automatically. */
    private void anAttachmentTravels(String from, String to, int number) throws Exception {
        byte[] content = new byte[2_000_000];
        new Random(number).nextBytes(content);
        Files.write(folder.resolve(number + ".bin"), content);
        Value.Struct token = (Value.Struct) Json.parse(sh(from + "/attachments/upload -F file=@" + number + ".bin"));
        String id = ((Value.Text) token.get("id")).value();
        insert(from, "{\"image\": {\"id\": \"" + id + "\", \"len\": 2000000, \"metadata\": {}}}");

        await(to + "/attachments/" + id + " -o copy.bin -w '%{http_code}'", "200");
        assertThat(folder.resolve("copy.bin")).hasBinaryContent(content);
    }

    private void insert(String curl, String document) throws Exception {
        String statement = "INSERT INTO COLLECTION photos (image ATTACHMENT) DOCUMENTS (:d)";
        assertThat(sh(curl + "/execute " + JSON + "-d '{\"statement\": \"" + statement + "\", \"args\": {\"d\": "
                        + document + "}}'"))
                .contains("\"error\":{}");
    }

    private Child start(String command, String... options) throws IOException {
        String[] common = {
            command,
            "--data=" + folder.resolve(command),
            "--http=127.0.0.1:0",
            "--api-key=" + Child.API_KEY,
            "--dev-token=" + TOKEN
        };
        return Child.start(
                command, folder, Stream.of(common, options).flatMap(Stream::of).toArray(String[]::new));
    }

    /** The block of the docs with this test's addresses and files, inside what a distribution's nginx.conf provides. */
    private String configuration(int port, String serverUrl) throws IOException {
        String page = Files.readString(Path.of("../..", "docs", "operations", "deploying.md"));
        String block = page.split("```nginx\n", 2)[1].split("```", 2)[0];
        assertThat(block).contains("listen 443 ssl", "http://127.0.0.1:4080");
        return """
                daemon off; master_process off; pid nginx.pid; error_log stderr;
                events {}
                http {
                access_log off;
                client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
                """
                + block.replace("listen 443 ssl", "listen 127.0.0.1:" + port + " ssl")
                        .replace("http://127.0.0.1:4080", serverUrl)
                        .replace("/etc/ssl/certs/sync.example.com.pem", "proxy.pem")
                        .replace("/etc/ssl/private/sync.example.com.key", "proxy.key")
                + "}\n";
    }

    private static String url(Child process) {
        URI root = process.http().uri("/");
        return root.getScheme() + "://" + root.getAuthority();
    }

    private void await(String command, String expected) {
        Wait.explained(() -> "from " + command + "; nginx says " + Files.readString(folder.resolve("nginx.log")))
                .everyMs(200)
                .untilValue(() -> sh(command), output -> output.contains(expected));
    }

    private Process shell(String command) throws IOException {
        return Command.shell(command).in(folder).start();
    }

    private String sh(String command) throws IOException, InterruptedException {
        Process process = shell(command);
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }
}
