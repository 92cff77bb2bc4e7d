package io.ibid.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResultItem;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** Answers a few of the requests of {@code calls.c} through the Java SDK. */
final class JavaDevice {
    private Ditto ditto;

    private JavaDevice() {}

    public static void main(String[] arguments) throws IOException {
        ClassLoader.getSystemResource("absent"); // opens every jar, as an app that has run for a while has
        JavaDevice device = new JavaDevice();
        ObjectMapper json = new ObjectMapper();
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            String[] parts = line.split(" ", 2);
            try {
                System.out.println(device.answer(parts[0], json.readTree(parts[1])));
            } catch (RuntimeException | Error e) {
                System.out.println("\"code\": " + e);
            }
        }
    }

    private String answer(String method, JsonNode request) {
        switch (method) {
            case "transports.defaults" -> {}
            case "database.open" ->
                ditto = DittoFactory.create(new DittoConfig.Builder(
                                request.get("databaseID").asText())
                        .persistenceDirectory(Path.of(request.get("directory").asText()))
                        .build());
            case "transports.set" ->
                ditto.updateTransportConfig(config -> {
                    config.listen()
                            .tcp()
                            .isEnabled(true)
                            .interfaceIp("127.0.0.1")
                            .port(request.at("/listen/tcp/port").asInt());
                    config.connect()
                            .addTcpServers(request.at("/connect/tcpServers/0").asText());
                });
            case "sync.start" -> ditto.sync.start();
            case "database.close" -> ditto.close();
            case "store.execute" -> {
                return ditto
                        .getStore()
                        .executeRaw(request.get("query").asText())
                        .toCompletableFuture()
                        .join()
                        .getItems()
                        .stream()
                        .map(DittoQueryResultItem::jsonString)
                        .collect(Collectors.joining());
            }
            default -> throw new IllegalArgumentException(method);
        }
        return "null";
    }
}
