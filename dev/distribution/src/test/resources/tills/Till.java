import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResultItem;
import java.nio.file.Path;
import java.util.Scanner;

/** Takes a server's URL and a token. Runs each line of its input as a statement, and prints "ok" with the rows. */
public final class Till {
    public static void main(String[] arguments) throws Exception {
        DittoConfig config = new DittoConfig.Builder("notes")
                .serverConnect(arguments[0])
                .serverCaFile(Path.of("ca.pem"))
                .persistenceDirectory("data")
                .build();
        try (Ditto ditto = DittoFactory.create(config)) {
            ditto.getAuth()
                    .setExpirationHandler((it, timeLeft) -> it.getAuth()
                            .login(arguments[1], DittoAuthenticationProvider.custom("staff"))
                            .thenRun(() -> {}));
            ditto.sync.registerSubscription("SELECT * FROM notes");
            ditto.sync.start();
            Scanner lines = new Scanner(System.in);
            while (lines.hasNextLine()) {
                var rows = ditto.store.execute(lines.nextLine()).getItems();
                System.out.println("ok "
                        + rows.stream().map(DittoQueryResultItem::getJsonString).toList());
            }
        }
    }
}
