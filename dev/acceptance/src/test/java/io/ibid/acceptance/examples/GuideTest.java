package io.ibid.acceptance.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.Launched;
import io.ibid.testkit.FreePort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the guide: saves the programs of its pages, and runs their commands as processes. Only the ports differ.
 * {@code GettingStartedTest} follows the first page.
 */
@Tag("slow")
final class GuideTest {
    private static final Path DOCS = Path.of("../..", "docs");
    private static final Path EXAMPLES = Path.of("../..", "examples").toAbsolutePath();
    private static final Pattern PROGRAM = Pattern.compile("```java\n(import [^`]*?public class (\\w+)[^`]*)```");
    private static final String OPERATOR_KEY = "the-operator-key-of-this-test";
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|\\S+");

    private final List<Example> started = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    private final int serverPort = FreePort.choose();
    private final int webhookPort = FreePort.choose();

    @TempDir
    Path folder;

    GuideTest() throws IOException {}

    @AfterEach
    void endAll() {
        started.forEach(Example::close);
    }

    @Test
    void two_peers_with_a_shared_key_find_each_other() throws Exception {
        read("guide/mesh.md");
        assertThat(run("ibid keygen ").ended()).isZero();
        Example till = run("--data ./till ");
        Example kitchen = run("--data ./kitchen ");
        till.says("ready");
        kitchen.says("ready");
        awaitOutput("ibid status " + adminOptions("till/shop"), "2 devices");
    }

    @Test
    @Tag("long")
    void a_job_reaches_bob_while_ann_shares_it() throws Exception {
        read("guide/sharing.md");
        String ann = "127.0.0.1:" + FreePort.choose();
        String bob = "127.0.0.1:" + FreePort.choose();
        lines.replaceAll(line -> line.replace("127.0.0.1:4082", ann)
                .replace("127.0.0.1:4083", bob)
                .replace("ibid dql", "ibid dql --api-key " + OPERATOR_KEY));
        Files.writeString(folder.resolve("operator.key"), OPERATOR_KEY + "\n");
        List<String> json = lines.subList(lines.indexOf("```json") + 1, lines.size());
        Files.write(folder.resolve("permissions.json"), json.subList(0, json.indexOf("```")));
        run("ibid example logins ").says("listening");
        Files.write(
                folder.resolve("schema.dql"),
                lines.stream().filter(line -> line.startsWith("COLLECTION ")).toList());
        start(command("ibid serve ") + " --schema schema.dql").says("ready http=");
        run("staff:ann").says("ready");
        run("staff:bob").says("ready");

        for (String collection : List.of("staff", "jobs", "members")) {
            output(command("INSERT INTO " + collection));
        }
        awaitOutput(command("SELECT title"), "Fix the roof");

        String endShare = lines.stream()
                .filter(line -> line.startsWith("UPDATE members"))
                .findFirst()
                .orElseThrow();
        output(command("INSERT INTO members").replaceFirst("INSERT[^\"]*", endShare));
        awaitOutput(command("SELECT title").replace("title", "COUNT(*) AS jobs") + " --format json", "{\"jobs\":0}");
    }

    @Test
    @Tag("long")
    void notes_and_photos_reach_only_the_own_team() throws Exception {
        read("guide/logins.md");
        read("guide/java.md");
        read("../examples/logins/photos.md");
        changeNotesForTeams();
        Example webhook = run("ibid example logins ");
        run("ibid serve ").says("ready http=");
        webhook.says("listening");
        notesStayInTheTeam();

        byte[] photo = new byte[200_000];
        new Random(1).nextBytes(photo);
        Files.write(folder.resolve("cat.jpg"), photo);
        Example ann = run("Photos.java ann");
        Example bob = run("Photos.java bob");
        ann.type("dog.jpg");
        ann.says("dog.jpg");
        ann.type("cat.jpg");
        ann.says("The server has the photo");
        bob.says("Saved album-bob");
        try (Stream<Path> album = Files.list(folder.resolve("album-bob"))) {
            assertThat(album.toList())
                    .singleElement()
                    .satisfies(file -> assertThat(file).hasBinaryContent(photo));
        }
    }

    @Test
    @Tag("long")
    void the_sample_webhook_gives_the_to_do_list_only_to_team_red() throws Exception {
        read("guide/logins.md");
        run("ibid example logins ").says("listening");

        assertThat(askWebhook("tasks", "bob")).contains("\"tasks\":[\"true\"]");
        assertThat(askWebhook("tasks", "eve"))
                .contains("\"authenticated\":true")
                .doesNotContain("tasks");
        assertThat(askWebhook("other", "bob")).contains("\"authenticated\":false");
    }

    private String askWebhook(String database, String token) throws Exception {
        String login = "{\"databaseID\": \"%s\", \"token\": \"%s\"}".formatted(database, token);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + webhookPort + "/login"))
                .POST(HttpRequest.BodyPublishers.ofString(login))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    /** Makes the two changes that the page on logins describes. */
    private void changeNotesForTeams() throws IOException {
        String insert = lines.stream()
                .filter(line -> line.startsWith("INSERT INTO notes"))
                .findFirst()
                .orElseThrow();
        Path notes = folder.resolve("Notes.java");
        Files.writeString(
                notes,
                Files.readString(notes)
                        .replace("\"PASTE_TOKEN\", DittoAuthenticationProvider.development()", "name, \"staff\"")
                        .replaceFirst("INSERT INTO notes[^\"]*", insert));
    }

    private void notesStayInTheTeam() throws Exception {
        try (Example ann = run("Notes.java ann");
                Example bob = run("Notes.java bob");
                Example eve = start(command("Notes.java bob").replace("bob", "eve"))) {
            ann.type("buy milk");
            ann.says("buy milk");
            awaitOutput(dql("SELECT * FROM notes"), "buy milk");
            bob.says("buy milk");

            // The server sends in order, so Eve would have Ann's note no later than this one.
            output(dql("INSERT INTO notes DOCUMENTS ({'_id': {'team': 'blue'}, 'text': 'for Eve'})"));
            eve.says("for Eve");
            assertThat(eve.output()).doesNotContain("buy milk");
        }
    }

    private String adminOptions(String database) throws IOException {
        String key =
                Files.readString(folder.resolve(database + ".operator-key")).strip();
        return "--url http://127.0.0.1:" + serverPort + " --api-key " + key;
    }

    private String dql(String statement) throws IOException {
        return "ibid dql " + adminOptions("team-server/notes") + " \"" + statement + "\"";
    }

    /** Repeats the command until it prints the text, or the test times out. */
    private void awaitOutput(String command, String text) throws Exception {
        String printed;
        do {
            printed = output(command);
        } while (!printed.contains(text));
    }

    private String output(String command) throws Exception {
        Example process = start(command);
        assertThat(process.ended()).as(process.output()).isZero();
        return process.output();
    }

    /** Saves the page's programs, and keeps its lines for {@link #run}. */
    private void read(String page) throws IOException {
        String text = Files.readString(DOCS.resolve(page))
                .replaceAll("\\b408[01]\\b", String.valueOf(serverPort))
                .replaceAll("\\b4090\\b", String.valueOf(webhookPort));
        for (var program : PROGRAM.matcher(text).results().toList()) {
            Files.writeString(folder.resolve(program.group(2) + ".java"), program.group(1));
        }
        lines.addAll(text.lines().toList());
    }

    /** Starts the first command of the pages that contains the text. */
    private Example run(String text) throws IOException {
        return start(command(text));
    }

    private String command(String text) {
        return lines.stream()
                .filter(line -> line.matches("(ibid|java) .*") && line.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the guide has no command with " + text));
    }

    private Example start(String line) throws IOException {
        List<String> command = line.startsWith("ibid example ") ? Example.java(EXAMPLES, line) : words(line);
        Example example = Example.start(command, folder);
        started.add(example);
        return example;
    }

    private List<String> words(String line) {
        List<String> command = line.startsWith("ibid ")
                ? Launched.ibid("-Xmx256m", "-XX:+UseSerialGC")
                : Launched.java("-Xmx128m", "-XX:+UseSerialGC");
        // The class path comes from the environment of an example.
        WORD.matcher(line.replace("-cp \"$(ibid classpath --lite)\"", ""))
                .results()
                .skip(1)
                .forEach(word -> command.add(word.group(1) == null ? word.group() : word.group(1)));
        if (line.startsWith("ibid serve ")) {
            command.addAll(List.of("--http", "127.0.0.1:" + serverPort, "--peer", "127.0.0.1:0"));
        }
        return command;
    }
}
