// The code that connects to this database. The browser tests compile and run it.

/**
 * @typedef {object} Target
 * @property {string} url of the database, without a slash at the end
 * @property {string} database
 * @property {string|null} provider the name of the login provider; null for a development login
 * @property {boolean} needsToken false if any token is accepted
 */

const javaString = (text) => JSON.stringify(text);
const shellWord = (text) => (/^[\w:/.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** @param {Target} target */
export function javaProgram({ url, database, provider, needsToken }) {
  const token = needsToken ? 'System.getenv("TOKEN")' : '"any token"';
  return `import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import java.util.Map;

public class Hello {
    public static void main(String[] args) throws Exception {
        DittoConfig config = new DittoConfig.Builder(${javaString(database)})
                .serverConnect(${javaString(url)})
                .persistenceDirectory("ditto-hello")
                .build();
        try (Ditto ditto = DittoFactory.create(config)) {
            // Called whenever the app needs a login.
            ditto.getAuth().setExpirationHandler((it, timeLeft) -> it.getAuth()
                    .login(${token}, DittoAuthenticationProvider.${provider === null ? 'development()' : `custom(${javaString(provider)})`})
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
}`;
}

export const JAVA_COMMAND = 'java --enable-native-access=ALL-UNNAMED -cp "$(ibid classpath)" Hello.java';

export function mavenDependency(version) {
  return `<dependency>
  <groupId>io.ibid</groupId>
  <artifactId>ibid-peer</artifactId>
  <version>${version}</version>
</dependency>`;
}

/** @param {Target} target */
export function peerCommand({ url, database, provider, needsToken }) {
  const login = provider === null ? '--dev-token "$TOKEN"' : `--login ${shellWord(provider)}:"$TOKEN"`;
  const lines = [`ibid peer --data ditto-peer --database ${database}`, `--connect ${shellWord(url)}`, needsToken && login, '--subscribe "SELECT * FROM notes"'];
  return lines.filter(Boolean).join(' \\\n  ');
}

/** @param {Target} target */
export function curlCommand({ url }) {
  return `curl ${shellWord(`${url}/api/v5/store/execute`)} \\
  -H "Authorization: Bearer $KEY" -H "Content-Type: application/json" \\
  -d '{"statement": "INSERT INTO notes DOCUMENTS (:note)", "args": {"note": {"text": "Hello from curl"}}}'`;
}
