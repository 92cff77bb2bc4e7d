import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.completer.StringsCompleter;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/**
 * A to-do list that several terminals share. Each stores the whole list, works offline too, and shows the others'
 * changes as soon as they arrive. A removed task is only marked, so that a new title can bring it back.
 */
public final class Tasks {
    private static final String HELP = "add TEXT · edit N · done N · undo N · remove N · list · quit";

    private final Ditto ditto;
    private final LineReader reader;
    /** The tasks as they are numbered on the screen. */
    private List<Task> shown = List.of();

    private record Task(String _id, String title, boolean done) {}

    private Tasks(Ditto ditto, LineReader reader) {
        this.ditto = ditto;
        this.reader = reader;
    }

    public static void main(String[] args) throws Exception {
        Map<String, String> options = options(args);
        // The database closes first, so that its observer never prints to a closed terminal.
        try (Terminal terminal = TerminalBuilder.builder()
                        .graphemeCluster(false)
                        .dumb(true)
                        .build();
                Ditto ditto = open(options)) {
            LineReader reader = LineReaderBuilder.builder()
                    .terminal(terminal)
                    .completer(new StringsCompleter("add", "edit", "done", "undo", "remove", "list", "quit"))
                    .build();
            new Tasks(ditto, reader).run();
        }
    }

    private static Map<String, String> options(String[] args) {
        Map<String, String> options = new HashMap<>(Map.of("--data", "./tasks", "--token", "PASTE_TOKEN"));
        if (args.length % 2 != 0) {
            System.err.println(
                    "Options: --data FOLDER, --shared-key FILE, --listen PORT, --connect PORT, --server URL, --token TOKEN");
            System.exit(2);
        }
        for (int i = 0; i < args.length; i += 2) {
            options.put(args[i], args[i + 1]);
        }
        return options;
    }

    private static Ditto open(Map<String, String> options) throws IOException {
        // With a shared key, the terminals find each other on the local network.
        String keyFile = options.get("--shared-key");
        String server = options.get("--server");
        DittoConfig.Builder builder = new DittoConfig.Builder("tasks").persistenceDirectory(options.get("--data"));
        if (server == null) {
            builder.smallPeersOnlyConnect(keyFile == null ? null : Files.readString(Path.of(keyFile)));
        } else {
            builder.serverConnect(server);
        }
        Ditto ditto = DittoFactory.create(builder.build());
        if (server != null) {
            ditto.getAuth()
                    .setExpirationHandler((it, timeLeft) -> it.getAuth()
                            .login(options.get("--token"), DittoAuthenticationProvider.development())
                            .thenRun(() -> {}));
        }
        ditto.updateTransportConfig(config -> {
            if (options.containsKey("--listen")) {
                int port = Integer.parseInt(options.get("--listen"));
                config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port);
            }
            if (options.containsKey("--connect")) {
                config.connect().addTcpServers("127.0.0.1:" + options.get("--connect"));
            }
        });
        return ditto;
    }

    private void run() throws Exception {
        reader.printAbove(HELP);
        ditto.sync.registerSubscription("SELECT * FROM tasks");
        // Sync starts first, so that its warnings appear above the list and the prompt.
        ditto.sync.start();
        ditto.store.registerObserver(
                "SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id", this::show);
        while (true) {
            try {
                String line = reader.readLine("> ").strip();
                if (line.equals("quit")) {
                    return;
                }
                if (!line.isEmpty()) {
                    execute(line);
                }
            } catch (UserInterruptException | EndOfFileException end) {
                return;
            } catch (IllegalArgumentException wrong) {
                reader.printAbove(wrong.getMessage());
            }
        }
    }

    /** Shows the list after a local or a remote change. */
    private synchronized void show(DittoQueryResult result) {
        shown = result.getItems().stream().map(item -> item.as(Task.class)).toList();
        list();
    }

    private synchronized void list() {
        StringBuilder text = new StringBuilder(shown.isEmpty() ? "(nothing to do)" : "");
        for (int i = 0; i < shown.size(); i++) {
            Task task = shown.get(i);
            text.append(i == 0 ? "" : "\n").append(i + 1);
            text.append(task.done() ? " [x] " : " [ ] ").append(task.title());
        }
        reader.printAbove(text.toString());
    }

    private void execute(String line) throws IOException {
        String[] words = line.split("\\s+", 2);
        String rest = words.length == 1 ? "" : words[1];
        switch (words[0]) {
            case "add" -> add(rest);
            case "edit" -> edit(task(rest));
            case "done" -> change(rest, "done", true);
            case "undo" -> change(rest, "done", false);
            case "remove" -> change(rest, "deleted", true);
            case "list" -> list();
            default -> throw new IllegalArgumentException(HELP);
        }
    }

    private void add(String title) {
        if (title.isEmpty()) {
            throw new IllegalArgumentException("add what?");
        }
        String id = UUID.randomUUID().toString();
        long now = System.currentTimeMillis();
        Map<String, Object> task = Map.of("_id", id, "title", title, "done", false, "deleted", false, "createdAt", now);
        ditto.store.execute("INSERT INTO tasks DOCUMENTS (:task)", Map.of("task", task));
    }

    /**
     * Shows a form, and saves only what the user has changed in it, so a tick that arrives meanwhile stays. A repeated
     * save counts twice: a form that stays open must continue with {@code edited} as its {@code read}.
     */
    private void edit(Task read) {
        String title = ask("Title", read.title());
        boolean done = ask("Done", read.done() ? "yes" : "no").matches("(?i)y(es)?");
        Map<String, Object> form = Map.of("read", read, "edited", new Task(read._id(), title, done), "id", read._id());
        // A new title brings back a task that somebody has removed meanwhile.
        String keep = title.equals(read.title()) ? "" : " SET deleted = false";
        try {
            ditto.store.execute("UPDATE tasks APPLY CHANGES FROM :read TO :edited" + keep + " WHERE _id = :id", form);
        } catch (DittoException failure) {
            reader.printAbove("\"" + title + "\" was not saved: " + failure.getMessage());
        }
    }

    private String ask(String field, String value) {
        reader.printAbove(field + "? Enter keeps: " + value);
        String answer = reader.readLine("? ").strip();
        return answer.isEmpty() ? value : answer;
    }

    private void change(String number, String field, boolean value) {
        Map<String, Object> arguments =
                Map.of("value", value, "id", task(number)._id());
        ditto.store.execute("UPDATE tasks SET " + field + " = :value WHERE _id = :id", arguments);
    }

    private synchronized Task task(String number) {
        if (!number.matches("[0-9]{1,6}") || number.equals("0") || Integer.parseInt(number) > shown.size()) {
            throw new IllegalArgumentException("there is no task " + number);
        }
        return shown.get(Integer.parseInt(number) - 1);
    }
}
