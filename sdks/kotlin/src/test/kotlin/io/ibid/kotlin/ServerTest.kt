package io.ibid.kotlin

import io.ibid.kotlin.DittoException.AuthenticationException
import io.ibid.kotlin.DittoException.AuthenticationFailureCode
import io.ibid.kotlin.serialization.toDittoCbor
import io.ibid.testkit.Wait
import java.nio.file.Path
import kotlin.random.Random
import kotlinx.coroutines.CancellationException
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Job
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.last
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.serialization.Serializable
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.BeforeAll
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows
import org.junit.jupiter.api.io.TempDir

@Tag("slow")
class ServerTest : Databases() {
    private fun device(name: String, caPem: String? = server.caPem) =
        open(config(name).copy(connect = DittoConfig.Connect.Server(url = server.url), serverCaPem = caPem))

    private fun syncing(name: String) = device(name).apply {
        auth?.expirationHandler = { ditto, _ ->
            ditto.auth?.login(token = ShopServer.TOKEN, provider = DittoAuthenticationProvider.development())
        }
        sync.start()
    }

    @Test
    fun a_failed_login_says_whether_to_try_again() = test {
        val till = device("till")
        assertThat(assertThrows<DittoError> { till.sync.start() }.code).isEqualTo("authentication/expiration-handler-missing")
        val rejected = assertThrows<AuthenticationException> { till.auth!!.login("stranger", "staff") }
        assertThat(rejected.failureCode).isEqualTo(AuthenticationFailureCode.CredentialsRejected)
        assertThat(rejected.clientInfoJson).contains("ask the boss")
        val untrusted = assertThrows<AuthenticationException> { device("other", caPem = null).auth!!.login("ann:60", "staff") }
        assertThat(untrusted.failureCode).isEqualTo(AuthenticationFailureCode.RetryableOrUnknown)
        assertThat(
            assertThrows<DittoException.ValidationException> {
                device("third", caPem = "ca.pem")
            },
        ).hasMessageContaining("serverCaPem")
    }

    @Test
    fun the_handler_renews_a_login_before_it_expires() = test {
        val till = device("till")
        val logins = Channel<Double>(Channel.UNLIMITED)
        till.auth!!.expirationHandler = { ditto, secondsLeft ->
            ditto.auth!!.login(if (secondsLeft == 0.0) "eve:6" else "eve:3600", "staff")
            logins.send(secondsLeft)
        }
        till.sync.start()
        assertThat(logins.receive()).isZero()
        while (logins.receive() == 0.0) continue // a busy machine has let the short login expire
        till.sync.awaitSyncedToServer(till.store.insert("a", "eve").commitId!!)
    }

    @Test
    fun a_handler_that_logs_out_is_cancelled() = test {
        val till = device("till")
        val ended = Job()
        till.auth!!.expirationHandler = { ditto, _ ->
            ditto.auth!!.logout()
            assertThrows<CancellationException> { awaitCancellation() }
            ended.complete()
        }
        till.sync.start()
        ended.join()
        assertThat(till.sync.isActive).isFalse()
    }

    @Test
    fun undelivered_work_survives_a_change_of_user_and_refused_work_is_listed() = test {
        val till = device("till")
        val auth = till.auth!!.apply { expirationHandler = { _, _ -> } }
        val nextUser = async { auth.observeStatus().first { it.userId == "ben" } }
        assertThat(auth.login("ann:3600", "staff")).isEqualTo("""{"name":"ann"}""")
        val ofAnn = till.store.insert("soup", "ann").commitId!!
        auth.logout { runBlocking { it.store.execute("EVICT FROM ann WHERE true") } }
        assertThat(auth.observeStatus().value).isEqualTo(DittoAuthenticationStatus(false, null))

        auth.login("ben:3600", DittoAuthenticationProvider.custom("staff"))
        nextUser.await()
        val kept = till.sync.observeUndelivered().first { it.size == 1 }.single()
        assertThat(kept).isEqualTo(DittoUndelivered("ann", "soup".toDittoCbor(), "change", "otherUser", true, "ann", null, kept.bytes))
        till.sync.start()
        till.sync.awaitSyncedToServer(till.store.insert("tea", "ben").commitId!!)
        till.sync.observeUndelivered().first { it.isEmpty() }

        auth.login("ann:3600", "staff")
        till.sync.awaitSyncedToServer(ofAnn)
        till.sync.registerSubscription("SELECT * FROM ann")
        till.store.observe("SELECT * FROM ann") { it.ids }.first { it == listOf("soup") }
        till.store.execute("ALTER SYSTEM SET forbidden_writes = 'WARN'")
        till.store.insert("pie", "menu")
        till.sync.observeUndelivered().first { it.singleOrNull()?.reason == "permissionDenied" }
    }

    @Serializable
    data class Photo(val _id: String, val image: DittoAttachmentToken)

    @Test
    fun an_evicted_photo_arrives_and_its_fetch_can_be_cancelled() = test {
        val content = Random(1).nextBytes(600_000)
        val camera = syncing("camera")
        val written = camera.store.newAttachment(content.inputStream(), mapOf("name" to "pie.jpg")).use {
            camera.store.execute("INSERT INTO COLLECTION photos (image ATTACHMENT) DOCUMENTS (:p)", mapOf("p" to Photo("a", it.token)))
        }
        camera.store.execute("EVICT FROM photos WHERE true")
        camera.sync.awaitSyncedToServer(written.commitId!!)
        camera.closeAndJoin()

        val viewer = syncing("viewer")
        viewer.sync.registerSubscription("SELECT * FROM photos")
        val item = viewer.store.observe("SELECT * FROM photos") { it.items }.first { it.isNotEmpty() }.single()
        val token = item.decode<Photo>().image
        assertThat(item.value["image"].attachmentToken).isEqualTo(token)
        assertThat(token.metadata["name"].string).isEqualTo("pie.jpg")

        viewer.sync.stop()
        val offline = launch(start = CoroutineStart.UNDISPATCHED) { viewer.store.fetchAttachment(token) }
        Wait.until { viewer.store.attachmentFetchers.size == 1 }
        offline.cancelAndJoin()
        Wait.until { viewer.store.attachmentFetchers.isEmpty() }

        viewer.sync.start()
        val fetched = viewer.store.observeAttachment(token).last() as DittoAttachmentFetchResult.Completed
        assertThat(fetched.attachment.use { it.getData() }).isEqualTo(content)
        val again = viewer.store.fetchAttachment(mapOf("id" to token.id, "len" to content.size)).asCompleted()!!
        assertThat(again.attachment.getInputStream().use { it.readBytes() }).isEqualTo(content)

        val stranger = store
        launch(start = CoroutineStart.UNDISPATCHED) { assertThrows<DittoException.FatalException> { stranger.fetchAttachment(token) } }
        ditto.close()
    }

    /** Ditto's pages on sync scopes and sync status still have these idioms of SDK 4. */
    @Test
    @Suppress("UNCHECKED_CAST")
    fun results_can_be_used_and_cast_as_in_sdk_4() = test {
        fun describe(result: DittoQueryResult) = result.items.map { item ->
            val documents = item.value["documents"] as? Map<String, Any>
            "${item.value["_id"]} is ${documents?.get("sync_session_status") as? String}"
        }
        val till = syncing("till")
        till.store.insert("a").use { till.sync.awaitSyncedToServer(it.commitID!!) }
        val observed = CompletableDeferred<List<String>>()
        till.store.registerObserver("SELECT * FROM system:data_sync_info") { result -> observed.complete(result.use(::describe)) }
        assertThat(observed.await().single()).matches("[\\w-]+ is Connected")
        assertThat(till.store.execute("SELECT * FROM system:data_sync_info").use(::describe)).isEqualTo(observed.await())

        val scopes = mapOf("drafts" to "SmallPeersOnly")
        store.execute("ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = :scopes", mapOf("scopes" to scopes))
        assertThat(store.execute("SHOW USER_COLLECTION_SYNC_SCOPES").items.single().value.values).containsExactly(scopes.toDittoCbor())
    }

    companion object {
        private lateinit var server: ShopServer

        @JvmStatic
        @BeforeAll
        fun startServer(@TempDir folder: Path) {
            server = ShopServer(folder)
        }

        @JvmStatic
        @AfterAll
        fun stopServer() = server.close()
    }
}
