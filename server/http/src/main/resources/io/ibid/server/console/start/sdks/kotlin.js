import { kotlinString as literal } from '../literals.js';

/** @type {import('../snippets.js').Sdk} */
export const kotlin = {
  id: 'kotlin',
  label: 'Kotlin and Android',
  needs: 'Gradle and JDK 17 or newer',
  install: (version) => `tar -xzf ~/ibid-release/ibid-maven-${version}.tar.gz
mkdir -p src/main/kotlin
cat > build.gradle.kts << 'END'
plugins { kotlin("jvm") version "2.4.21"; application }
repositories { maven(uri("ibid-maven")); mavenCentral() }
dependencies { implementation("io.ibid:ibid-kotlin-sdk:${version}") }
application { mainClass = "HelloKt" }
END`,
  file: 'src/main/kotlin/Hello.kt',
  literal,
  program: ({ url, database, provider, needsToken }) => `import io.ibid.kotlin.Ditto
import io.ibid.kotlin.DittoAuthenticationProvider
import io.ibid.kotlin.DittoConfig
import io.ibid.kotlin.DittoFactory

suspend fun openDatabase(token: String): Ditto {
    val server = DittoConfig.Connect.Server(url = ${literal(url)})
    val ditto = DittoFactory.open(DittoConfig(databaseId = ${literal(database)}, connect = server))

    // Called whenever the app needs a login.
    ditto.auth?.expirationHandler = { expiring, _ ->
        expiring.auth?.login(token, DittoAuthenticationProvider.${provider === null ? 'development()' : `custom(${literal(provider)})`})
    }
    ditto.sync.registerSubscription("SELECT * FROM notes")
    ditto.sync.start()
    return ditto
}

suspend fun main() {
    openDatabase(${needsToken ? 'System.getenv("TOKEN")' : '"any token"'}).use { ditto ->
        val note = mapOf("text" to "Hello from Kotlin")
        ditto.store.execute("INSERT INTO notes DOCUMENTS (:note)", mapOf("note" to note))

        // Emits whenever the notes change, here or on another peer.
        val notes = ditto.store.observe("SELECT * FROM notes") { result -> result.items.map { it.jsonString() } }
        notes.collect { println(it) }
    }
}`,
  run: 'gradle --quiet run',
  caOption: 'serverCaPem',
  variant: {
    title: 'Use it in an Android app',
    text: 'Add the repository to settings.gradle.kts and this dependency to the app. Call openDatabase once, from your Application, with an address of this server that the phone can reach.',
    code: (version) => `implementation("io.ibid:ibid-android:${version}")`,
  },
};
