import { javaString as literal } from '../literals.js';

/** @type {import('../snippets.js').Sdk} */
export const java = {
  id: 'java',
  label: 'Java',
  needs: 'JDK 21 or newer, and the command ibid',
  file: 'Hello.java',
  literal,
  program: ({ url, database, provider, needsToken }) => `import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import java.util.Map;

public class Hello {
    public static void main(String[] args) throws Exception {
        DittoConfig config = new DittoConfig.Builder(${literal(database)})
                .serverConnect(${literal(url)})
                .persistenceDirectory("ditto-hello")
                .build();
        try (Ditto ditto = DittoFactory.create(config)) {
            // Called whenever the app needs a login.
            ditto.getAuth().setExpirationHandler((it, timeLeft) -> it.getAuth()
                    .login(${needsToken ? 'System.getenv("TOKEN")' : '"any token"'}, DittoAuthenticationProvider.${provider === null ? 'development()' : `custom(${literal(provider)})`})
                    .thenRun(() -> {}));
            ditto.sync.registerSubscription("SELECT * FROM notes");
            ditto.sync.start();

            // Called whenever the notes change, here or on another peer.
            ditto.store.registerObserver("SELECT * FROM notes", result ->
                    result.getItems().forEach(item -> System.out.println(item.getJsonString())));
            ditto.store.execute(
                    "INSERT INTO notes DOCUMENTS (:note)",
                    Map.of("note", Map.of("text", "Hello from Java")));
            System.in.read(); // Enter ends the program.
        }
    }
}`,
  run: 'java -cp "$(ibid classpath)" Hello.java',
  caOption: 'serverCaFile',
  variant: {
    title: 'Use it in a Maven project',
    text: "Unpack the release's Maven repository into the project's folder, and add these lines to pom.xml.",
    code: (version) => `<repositories>
  <repository><id>ibid</id><url>file://\${project.basedir}/ibid-maven</url></repository>
</repositories>
<dependencies>
  <dependency><groupId>io.ibid</groupId><artifactId>ibid-lite</artifactId><version>${version}</version></dependency>
</dependencies>`,
  },
};
