import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.transports.DittoTransportConfig;
import java.nio.file.Path;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.stream.Collectors;

/** The Java app for KilledLists, which describes its commands. */
public final class SharedList {
    private static final String INSERT =
            "INSERT INTO notes DOCUMENTS ({'_id': {'team': 'red', 'key': :title}, 'title': :title})";

    private static volatile String shown = "";

    record Note(String title) {}

    private static Ditto openWithServer() throws Exception {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("notes")
                .serverConnect(System.getenv("LIST_SERVER"))
                .serverCaFile(Path.of(System.getenv("LIST_CA")))
                .build());
        ditto.getAuth()
                .setExpirationHandler((it, timeLeft) -> it.getAuth()
                        .login(System.getenv("LIST_TOKEN"), DittoAuthenticationProvider.custom("staff"))
                        .thenRun(() -> {}));
        return ditto;
    }

    private static Ditto openInMesh() throws Exception {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("notes")
                .smallPeersOnlyConnect(System.getenv("LIST_KEY"))
                .build());
        DittoTransportConfig.Builder config = new DittoTransportConfig.Builder().setAllPeerToPeerEnabled(false);
        config.listen()
                .tcp()
                .isEnabled(true)
                .interfaceIp("127.0.0.1")
                .port(Integer.parseInt(System.getenv("LIST_PORT")));
        config.connect().setTcpServers(Set.of(System.getenv("LIST_PEERS").split(",")));
        ditto.setTransportConfig(config.build());
        return ditto;
    }

    public static void main(String[] arguments) throws Exception {
        try (Ditto ditto = System.getenv("LIST_SERVER") == null ? openInMesh() : openWithServer()) {
            ditto.sync.registerSubscription("SELECT * FROM notes");
            ditto.store.registerObserver("SELECT title FROM notes", result -> {
                shown = result.getItems().stream()
                        .map(item -> item.as(Note.class).title())
                        .collect(Collectors.joining(" "));
            });
            Scanner commands = new Scanner(System.in);
            while (commands.hasNext()) {
                String command = commands.next();
                switch (command) {
                    case "sync" -> ditto.sync.start();
                    case "list" -> System.out.println("shown " + shown);
                    case "add" -> {
                        String title = commands.next();
                        ditto.store.execute(INSERT, Map.of("title", title));
                        System.out.println("saved " + title);
                    }
                    default -> throw new IllegalArgumentException(command);
                }
            }
        }
    }
}
