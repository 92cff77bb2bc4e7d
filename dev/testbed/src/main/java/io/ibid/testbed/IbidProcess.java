package io.ibid.testbed;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** {@code ibid serve} or {@code ibid peer} in a JVM of its own, with a client that sends each request once. */
public final class IbidProcess extends ChildProcess {
    /** The module of the command line depends on this one, so its main class is named as text. */
    private static final String MAIN_CLASS = "io.ibid.cli.Main";

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    private final Path data;
    private final String apiKey;
    private final int port = Ports.choose();
    private final List<String> javaOptions;
    private final List<String> arguments;
    private volatile List<String> launcher = List.of();
    private volatile String host = Ports.HOST;
    private volatile String classPath = System.getProperty("java.class.path");
    private volatile long readyLinesBefore;

    /**
     * @param parent gets the data folder {@code name} and the file {@code name.log}
     * @param arguments the command and its options, apart from {@code --data}, {@code --http}, {@code --api-key} and
     *     the name
     */
    IbidProcess(String name, Path parent, String apiKey, List<String> javaOptions, List<String> arguments) {
        super(name, parent.resolve(name + ".log"));
        this.data = parent.resolve(name);
        this.apiKey = apiKey;
        this.javaOptions = javaOptions;
        this.arguments = arguments;
    }

    /**
     * From its next start on, the process runs in another network namespace.
     *
     * @param entry the command that runs its arguments there
     * @param address its address there
     */
    public void moveTo(List<String> entry, String address) {
        launcher = entry;
        host = address;
    }

    /** From its next start on, the process runs another build. */
    public void useBuild(String buildClassPath) {
        try {
            // Another build may lack the tether.
            URI own = Tethered.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI();
            classPath = buildClassPath + File.pathSeparator + Path.of(own);
        } catch (URISyntaxException e) {
            throw new ClusterFailure("cannot find the classes of the testbed", e);
        }
    }

    public int port() {
        return port;
    }

    public String url() {
        return "http://" + host + ":" + port;
    }

    /** Returns the folder of {@code --data}. */
    public Path data() {
        return data;
    }

    /** Runs a statement in the main database. */
    public Reply execute(String statement) {
        return execute(LocalCluster.MAIN_DATABASE, statement, Value.Struct.EMPTY);
    }

    public Reply execute(String database, String statement, Value.Struct arguments) {
        return executeAsync(database, statement, arguments).join();
    }

    public CompletableFuture<Reply> executeAsync(String database, String statement, Value.Struct arguments) {
        Value.Struct body = Value.Struct.builder()
                .put("statement", Value.of(statement))
                .put("args", arguments)
                .build();
        return postAsync("/" + database + "/api/v5/store/execute", Json.write(body));
    }

    public Reply get(String path) {
        return send(request(path)).join();
    }

    public Reply post(String path, String json) {
        return postAsync(path, json).join();
    }

    private CompletableFuture<Reply> postAsync(String path, String json) {
        return send(request(path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url() + path))
                .header("Authorization", "Bearer " + apiKey)
                .timeout(REQUEST_TIMEOUT);
    }

    private static CompletableFuture<Reply> send(HttpRequest.Builder request) {
        return CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> Reply.of(
                        response.statusCode(),
                        response.headers().firstValue("Retry-After").isPresent(),
                        response.body()))
                .exceptionally(failure -> new Reply(
                        failure.getCause() instanceof ConnectException ? Reply.Outcome.REFUSED : Reply.Outcome.UNKNOWN,
                        0,
                        String.valueOf(failure.getCause())));
    }

    @Override
    List<String> prepare() throws IOException {
        readyLinesBefore = Files.exists(log()) ? readyLines() : 0;
        List<String> command = new ArrayList<>(launcher);
        command.addAll(java(javaOptions.toArray(String[]::new)));
        command.addAll(List.of("-cp", classPath));
        command.addAll(List.of(Tethered.class.getName(), MAIN_CLASS));
        command.addAll(arguments);
        command.addAll(List.of("--data", data.toString(), "--http", host + ":" + port));
        command.addAll(List.of("--api-key", apiKey, "--device-name", toString()));
        if (arguments.stream().noneMatch(argument -> argument.matches("--(dev-token|login|auth-webhook|oidc).*"))) {
            command.addAll(List.of("--dev-token", apiKey)); // and not the one in the user's home folder
        }
        // The brokers may hold other clusters, beside which a release before 0.7.0 founds one without being told.
        if (classPath.startsWith(System.getProperty("java.class.path"))
                && arguments.stream().anyMatch(argument -> argument.startsWith("--cluster-key"))) {
            command.add("--new-cluster");
        }
        return command;
    }

    @Override
    boolean isReady() {
        return readyLines() > readyLinesBefore;
    }

    private long readyLines() {
        return lines(log()).stream().filter(line -> line.startsWith("ready ")).count();
    }
}
