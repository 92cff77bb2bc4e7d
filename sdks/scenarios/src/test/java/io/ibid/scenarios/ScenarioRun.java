package io.ibid.scenarios;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.scenarios.Driver.Call;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Plays one scenario on a driver. The head of the file of scenarios explains the steps. */
final class ScenarioRun {
    /** The field that the value of a step's first key stands for. */
    private static final Map<String, String> MAIN_FIELDS = Map.ofEntries(
            entry("open", "directory"),
            entry("close", "db"),
            entry("execute", "query"),
            entry("resave", "query"),
            entry("transaction", "end"),
            entry("observe", "query"),
            entry("observeOnce", "query"),
            entry("executeLate", "query"),
            entry("stream", "query"),
            entry("listen", "target"),
            entry("keepOnlyStore", "db"),
            entry("signal", "target"),
            entry("cancel", "target"),
            entry("subscribe", "query"),
            entry("sync", "active"),
            entry("awaitComplete", "db"),
            entry("awaitSynced", "commit"),
            entry("login", "token"),
            entry("onExpiration", "tokens"),
            entry("remember", "secret"),
            entry("switchTo", "user"),
            entry("attach", "path"),
            entry("fetch", "query"),
            entry("describe", "name"),
            entry("repeat", "times"));

    private static final Set<String> WITHOUT_DATABASE = Set.of("open", "signal", "cancel", "wait", "repeat");
    private static final Set<String> RUNNER_FIELDS =
            Set.of("as", "async", "ok", "error", "message", "either", "until", "except", "only");

    private final Driver driver;
    private final ShopServer server;
    private final Path folder;
    private final Map<String, Object> variables;
    private final Map<String, Call> labels = new HashMap<>();
    private final List<Call> databases = new ArrayList<>();
    /** The steps in each transaction, which are checked when it has ended. */
    private final Map<Call, List<Runnable>> innerChecks = new HashMap<>();

    ScenarioRun(Driver driver, ShopServer server, Path folder) throws IOException {
        this.driver = driver;
        this.server = server;
        this.folder = folder;
        int port = FreePort.choose();
        variables = Map.of(
                "url", server.url(),
                "caFile", server.caFile().toString(),
                "sharedKey", SharedKey.generatePem(),
                "port", port,
                "address", "127.0.0.1:" + port);
    }

    /** Plays the steps, and closes the databases that they have opened. */
    void play(Scenario scenario) throws IOException {
        for (Map<String, Object> step : scenario.steps()) {
            play(step);
        }
        for (Call database : databases) {
            driver.send("close", Map.of("db", database.id())).ok();
        }
    }

    private void play(Map<String, Object> step) throws IOException {
        String op = opOf(step);
        Object subject = step.get(op);
        switch (op) {
            case "await" -> checkAnswer(labelled(subject), step);
            case "event" -> checkEvent(labelled(subject), step);
            case "noEvent" -> require(!labelled(subject).hasEvent(), subject + " has an event");
            case "noAnswer" -> require(!labelled(subject).isAnswered(), subject + " has an answer");
            case "logged" -> poll(() -> Map.of("log", driver.log()), Map.of("log", Map.of("$contains", subject)));
            case "photo" -> Photos.write(folder.resolve((String) subject), Math.toIntExact((Long) step.get("length")));
            case "file" ->
                assertThat(folder.resolve((String) subject))
                        .hasSameBinaryContentAs(folder.resolve((String) step.get("equals")));
            case "onServer" -> {
                Map<String, Object> args = Notation.fields(step.getOrDefault("args", Map.of()));
                check(step.getOrDefault("ok", Map.of()), Map.of("rows", server.execute((String) subject, args)));
            }
            default -> runCommand(step);
        }
    }

    private void runCommand(Map<String, Object> step) {
        if (step.containsKey("until")) {
            poll(() -> driver.send(prepare(step)).ok(), substitute(step.get("until")));
            return;
        }
        Call call = driver.send(prepare(step));
        if (!step.containsKey("async")) {
            checkAnswer(call, step);
        }
        if (step.containsKey("open") && call.answer().containsKey("ok")) {
            databases.add(call);
        }
    }

    private Call prepare(Map<String, Object> step) {
        String op = opOf(step);
        Map<String, Object> fields = new LinkedHashMap<>();
        step.forEach((name, value) -> {
            if (!RUNNER_FIELDS.contains(name) && value != null) {
                boolean isNested = name.equals("steps") || name.equals("command");
                fields.put(name.equals(op) ? MAIN_FIELDS.get(op) : name, isNested ? value : substitute(value));
            }
        });
        if (!WITHOUT_DATABASE.contains(op)) {
            fields.computeIfAbsent("db", name -> databases.getLast().id());
        }
        for (String path : List.of("directory", "path")) {
            fields.computeIfPresent(
                    path, (name, file) -> folder.resolve((String) file).toString());
        }
        fields.computeIfPresent(
                "command", (name, inner) -> prepare(Notation.fields(inner)).command());
        List<Runnable> checks = new ArrayList<>();
        fields.computeIfPresent("steps", (name, steps) -> prepareSteps(Notation.objects(steps), checks));
        Call call = driver.prepare(op, fields);
        innerChecks.put(call, checks);
        if (step.get("as") instanceof String label) {
            labels.put(label, call);
        }
        return call;
    }

    private List<Map<String, Object>> prepareSteps(List<Map<String, Object>> steps, List<Runnable> checks) {
        List<Map<String, Object>> commands = new ArrayList<>();
        for (Map<String, Object> step : steps) {
            Call call = prepare(step);
            commands.add(call.command());
            checks.add(() -> checkAnswer(call, step));
        }
        return commands;
    }

    private void checkAnswer(Call call, Map<String, Object> step) {
        boolean hasFailed = call.answer().containsKey("error");
        if (step.containsKey("either")) {
            check(Map.of("$oneOf", step.get("either")), codeOf(call));
        } else if (step.containsKey("error")) {
            require(hasFailed, call + " has succeeded, but should fail with " + step.get("error"));
            Object message = step.containsKey("message") ? Map.of("$contains", step.get("message")) : "*";
            check(
                    Map.of("code", step.get("error"), "message", message),
                    call.answer().get("error"));
        } else if (step.containsKey("ok")) {
            check(step.get("ok"), call.ok());
        } else {
            call.ok();
        }
        // The callback of a transaction that the SDK has rejected may never have run.
        if (!hasFailed || codeOf(call).equals("app")) {
            innerChecks.get(call).forEach(Runnable::run);
        }
    }

    private static Object codeOf(Call call) {
        return call.answer().get("error") instanceof Map<?, ?> error ? error.get("code") : "ok";
    }

    private void checkEvent(Call call, Map<String, Object> step) {
        if (step.containsKey("until")) {
            Object pattern = substitute(step.get("until"));
            call.awaitEvent(event -> Patterns.matchesMessage(pattern, event));
        } else {
            check(step.get("is"), call.nextEvent());
        }
    }

    private void poll(Supplier<Object> probe, Object pattern) {
        Wait.explained(() -> driver.failure("waited for " + pattern).getMessage())
                .atMost(Duration.ofSeconds(Driver.LIMIT_SECONDS))
                .untilValue(probe::get, value -> Patterns.matchesMessage(pattern, value));
    }

    private void check(Object pattern, Object actual) {
        Object expected = substitute(pattern);
        boolean matches =
                actual instanceof Map ? Patterns.matchesMessage(expected, actual) : Patterns.matches(expected, actual);
        require(
                matches,
                "expected %.2000s%n but got %.2000s".formatted(Notation.print(expected), Notation.print(actual)));
    }

    private void require(boolean holds, String problem) {
        if (!holds) {
            throw driver.failure(problem);
        }
    }

    /** Replaces each {@code $variable}, {@code $label} and {@code $label.field}. */
    private Object substitute(Object node) {
        if (!(node instanceof String text && text.startsWith("$"))) {
            return Notation.mapChildren(node, this::substitute);
        }
        String[] path = text.substring(1).split("\\.");
        if (variables.containsKey(path[0])) {
            return variables.get(path[0]);
        }
        return path.length == 1
                ? labelled(path[0]).id()
                : labelled(path[0]).ok().get(path[1]);
    }

    private Call labelled(Object label) {
        assertThat(labels).as("the labels of the scenario").containsKey((String) label);
        return labels.get((String) label);
    }

    private static String opOf(Map<String, Object> step) {
        return step.keySet().iterator().next();
    }
}
