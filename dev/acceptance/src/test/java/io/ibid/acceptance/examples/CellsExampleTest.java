package io.ibid.acceptance.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.Launched;
import io.ibid.acceptance.TestKafka;
import io.ibid.cli.Main;
import io.ibid.cluster.KafkaSettings;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the example's page, with free ports and the broker that the tests share. */
@Tag("long")
final class CellsExampleTest {
    private static final Path CELLS =
            Path.of("../../examples/cells").toAbsolutePath().normalize();
    private static final Pattern PORT = Pattern.compile("\\b40[89][012]\\b");
    private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|\\S+");
    private static final Pattern CURL = Pattern.compile("\\$\\(curl -s -d (\\S+) (\\S+)\\)");

    private final Map<String, String> ports = new HashMap<>();
    private final Map<String, Example> running = new LinkedHashMap<>();
    private final String topic = "orders-" + System.nanoTime();

    @TempDir
    private Path folder;

    @AfterEach
    void close() throws Exception {
        running.values().forEach(Example::close);
        for (Example process : running.values()) {
            process.ended();
        }
    }

    @Test
    void the_orders_of_all_cells_reach_one_topic() throws Exception {
        for (String port : List.of("4080", "4081", "4082", "4090", "4091", "4092")) {
            ports.put(port, String.valueOf(FreePort.choose()));
        }
        Path copy = Files.createDirectories(folder.resolve("examples/cells"));
        for (String file : List.of("cell.yaml", "chain.json")) {
            Files.writeString(copy.resolve(file), adapted(Files.readString(CELLS.resolve(file))));
        }
        for (String line : Files.readAllLines(CELLS.resolve("README.md"))) {
            if (line.startsWith("./ibid ") && !line.startsWith("./ibid kafka ")) {
                follow(adapted(line));
            }
        }

        Wait.until(() ->
                select(4091, "menu").contains("soup") && select(4092, "menu").contains("soup"));
        awaitEvents("north oslo", "south rome");
        assertThat(select(4080, "orders")).doesNotContain("soup");
        assertThat(select(4081, "orders")).contains("oslo").doesNotContain("rome");
        assertThat(select(4082, "orders")).contains("rome").doesNotContain("oslo");
        assertThat(ask(4081, "doctor --ignore no_archive")).contains("A cell of the centre", "It keeps: orders");
        for (String server : List.of("centre", "south")) {
            String reply = post(
                    adapted("http://127.0.0.1:4090/login/") + server,
                    "{\"databaseID\": \"chain\", \"token\": \"token-of-ann\"}");
            assertThat(reply).isEqualTo("{\"authenticated\":false}");
        }

        Path chain = copy.resolve("chain.json");
        Files.writeString(chain, Files.readString(chain).replace("\"oslo\": \"north\"", "\"oslo\": \"south\""));
        String till = running.keySet().stream()
                .filter(line -> line.contains("oslo-till"))
                .findFirst()
                .orElseThrow();
        running.get(till).close();
        running.get(till).ended();
        follow(till);
        awaitEvents("north oslo", "south rome", "south oslo");
    }

    private String adapted(String text) {
        return PORT.matcher(text)
                .replaceAll(port -> ports.get(port.group()))
                .replace("127.0.0.1:9092", TestKafka.bootstrap())
                .replace("\"$(cat operator.key)\"", "key-of-the-operator")
                .replace("--topic orders", "--topic " + topic);
    }

    private void follow(String line) throws Exception {
        Matcher curl = CURL.matcher(line);
        String command = curl.find() ? curl.replaceFirst(post(curl.group(2), curl.group(1))) : line;
        List<String> words = words(command.substring("./ibid ".length()));
        switch (words.getFirst()) {
            case "example" -> start(line, Example.java(CELLS.getParent(), line), "listening");
            case "serve", "peer" -> {
                List<String> java = Launched.ibid("-Xmx256m", "-XX:+UseSerialGC");
                java.addAll(words);
                start(line, java, "ready http=");
            }
            case "keygen" ->
                run(List.of("keygen", folder.resolve(words.getLast()).toString()));
            default -> run(words);
        }
    }

    private void start(String line, List<String> java, String whenReady) throws IOException {
        running.put(line, Example.start(java, folder));
        running.get(line).says(whenReady);
    }

    private String select(int port, String collection) {
        return ask(port, "dql \"SELECT * FROM " + collection + "\"");
    }

    private String ask(int port, String command) {
        return run(words(adapted(command + " --api-key key-of-the-operator --url http://127.0.0.1:" + port)));
    }

    private static List<String> words(String command) {
        return WORD.matcher(command)
                .results()
                .map(word -> word.group().replace("\"", ""))
                .toList();
    }

    private static String run(List<String> words) {
        StringWriter out = new StringWriter();
        int code = Main.run(new PrintWriter(out), new PrintWriter(out), words.toArray(String[]::new));
        assertThat(code).as("%s: %s", words, out).isZero();
        return out.toString();
    }

    private static String post(String url, String body) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    /** @param expected the feed and the shop of each event */
    private void awaitEvents(String... expected) {
        Set<String> events = new TreeSet<>();
        Set<String> servers = new TreeSet<>();
        try (var consumer = new KafkaConsumer<byte[], byte[]>(
                KafkaSettings.of(TestKafka.bootstrap()).consumer("test"))) {
            List<TopicPartition> partitions =
                    Wait.until(() -> consumer.partitionsFor(topic), found -> !found.isEmpty()).stream()
                            .map(each -> new TopicPartition(topic, each.partition()))
                            .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Wait.explained(() -> events).untilTrue(() -> {
                for (var event : consumer.poll(Duration.ofMillis(200))) {
                    String shop = new String(event.key(), UTF_8).replaceFirst(".*\"shop\":\"(\\w+).*", "$1");
                    events.add(header(event, "ibid-feed") + " " + shop);
                    servers.add(header(event, "ibid-server"));
                }
                return events.size() >= expected.length;
            });
        }
        assertThat(events).containsExactlyInAnyOrder(expected);
        assertThat(servers).hasSize(2);
    }

    private static String header(ConsumerRecord<byte[], byte[]> event, String name) {
        return new String(event.headers().lastHeader(name).value(), UTF_8);
    }
}
