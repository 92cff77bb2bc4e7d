package com.example.tasks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoLogLevel;
import io.ibid.DittoLogger;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Scanner;

/** Opens the database, logs in, and carries out the commands that the user types. */
public final class TasksApp {
    private static final String SERVER = setting("TASKS_SERVER", "http://127.0.0.1:4080");
    private static final String TOKEN = setting("TASKS_TOKEN", "PASTE_TOKEN");
    private static final String PROVIDER =
            setting("TASKS_PROVIDER", DittoAuthenticationProvider.development().getRawValue());
    private static final String HELP = "Type add TEXT, done N, undo N, remove N or quit.";

    private TasksApp() {}

    public static void main(String[] args) throws IOException {
        if (args.length != 1) {
            System.err.println("Name this device with one argument, such as ann.");
            System.exit(2);
        }
        DittoLogger.setMinimumLogLevel(DittoLogLevel.ERROR); // The screen says why the app does not sync.
        DittoConfig config = new DittoConfig.Builder("tasks")
                .serverConnect(SERVER)
                .persistenceDirectory("ditto-" + args[0])
                .build();
        try (Ditto ditto = DittoFactory.create(config)) {
            ditto.setDeviceName(args[0]);
            ditto.store.execute("ALTER SYSTEM SET schema = :text", Map.of("text", readSchema()));
            TaskStore store = new TaskStore(ditto);
            // The SDK calls this handler whenever it needs a login. Nothing waits for it, so the app starts offline
            // too.
            ditto.getAuth()
                    .setExpirationHandler((it, timeLeft) ->
                            it.getAuth().login(TOKEN, PROVIDER).thenRun(() -> {}));
            ditto.sync.start();
            System.out.println(HELP);
            readCommands(store, new TaskScreen(ditto));
        } catch (DittoException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void readCommands(TaskStore store, TaskScreen screen) {
        Scanner lines = new Scanner(System.in);
        while (lines.hasNextLine()) {
            String[] words = lines.nextLine().strip().split("\\s+", 2);
            String argument = words.length == 2 ? words[1] : "";
            try {
                switch (words[0]) {
                    case "add" -> store.add(argument);
                    case "done" -> store.setDone(screen.taskId(argument), true);
                    case "undo" -> store.setDone(screen.taskId(argument), false);
                    case "remove" -> store.remove(screen.taskId(argument));
                    case "discard" -> store.discard(screen.refusedId(argument));
                    case "quit" -> {
                        return;
                    }
                    default -> System.out.println(HELP);
                }
            } catch (DittoException | IllegalArgumentException e) {
                System.out.println(e.getMessage());
            }
        }
    }

    static String readSchema() throws IOException {
        try (InputStream schema = TasksApp.class.getResourceAsStream("/schema.dql")) {
            return new String(schema.readAllBytes(), UTF_8);
        }
    }

    private static String setting(String variable, String fallback) {
        return System.getenv().getOrDefault(variable, fallback);
    }
}
