package io.ibid.kotlin

import io.ibid.kotlin.DittoException.StoreException
import io.ibid.kotlin.DittoException.StoreExceptionReason
import io.ibid.kotlin.DittoTransaction.Result.Commit
import io.ibid.kotlin.DittoTransaction.Result.Rollback
import io.ibid.kotlin.serialization.toDittoCbor
import io.ibid.testkit.Wait
import java.io.InputStream
import java.util.concurrent.locks.LockSupport
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.Job
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.flow.collect
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.launch
import kotlinx.coroutines.withContext
import kotlinx.serialization.Serializable
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

@Tag("slow")
class StoreTest : Databases() {
    private val all = "SELECT * FROM cars ORDER BY _id"

    @Serializable
    data class ById(val id: String)

    @Test
    fun every_form_of_arguments_reaches_the_statement() = test {
        assertThat(store.insert("a").mutatedDocumentIds()).containsExactly("a".toDittoCbor())
        val byId = "SELECT * FROM cars WHERE _id = :id"
        val map = mapOf("id" to "a")
        val handler: suspend (DittoQueryResult) -> List<String> = { it.ids }

        fun idsOf(result: DittoQueryResult) = result.ids
        val results = listOf(
            store.execute(all, ::idsOf),
            store.execute(all) { _ -> store.ids() },
            store.execute(all, handler),
            store.observe(all, handler).first(),
            store.execute(all) { it.ids },
            store.execute(all, null).ids,
            store.execute(all, emptyMap()).ids,
            store.execute(all, mapOf()) { it.ids },
            store.execute(query = byId, arguments = map) { result -> result.ids },
            store.execute(byId, map.takeIf { it.isNotEmpty() }) { it.ids },
            store.execute(byId, map as Any).ids,
            store.executeRaw(byId, map.toDittoCbor()).ids,
            store.executeRaw(byId, ById("a")).ids,
            store.execute(byId, ById("a")) { it.ids },
            store.observe(byId, ById("a")) { it.ids }.first(),
            store.observe(byId, map) { result, _ -> result.ids }.first(),
        )
        assertThat(results).containsOnly(listOf("a"))
        assertThat(store.observers).isEmpty()
        assertThat(ditto.sync.registerSubscription(byId, ById("a")).queryArgumentsJsonString).isEqualTo("""{"id":"a"}""")
    }

    @Test
    fun failures_have_their_reasons() = test {
        store.insert("a")
        assertThat(assertThrows<StoreException> { store.insert("a") }).hasMessageContaining("Identifier conflict")
        assertThat(
            assertThrows<StoreException> {
                store.execute("SELEC")
            }.reason,
        ).isInstanceOf(StoreExceptionReason.QueryInvalid::class.java)
        assertThat(assertThrows<StoreException> { store.transaction(isReadOnly = true) { Commit(it.insert("b")) } }.reason)
            .isEqualTo(StoreExceptionReason.TransactionReadOnly)
        assertThrows<StoreException> { store.registerObserver("SELEC") { } }
        assertThrows<StoreException> { store.observe("SELEC").first() }
        assertThrows<StoreException> { ditto.sync.registerSubscription("SELECT COUNT(*) FROM cars") }
    }

    @Test
    fun statements_suspend_behind_a_transaction_and_keep_their_order() = test {
        val release = Job()
        holdWriteLock(store, release)
        val cancelled = launch(start = CoroutineStart.UNDISPATCHED) { store.insert("submitted") }
        val withdrawn = launch(start = CoroutineStart.UNDISPATCHED) { store.transaction { Commit(it.insert("withdrawn")) } }
        launch(start = CoroutineStart.UNDISPATCHED) { store.execute("ALTER SYSTEM SET dql_statement_cache_size = 10") }
        val read = async(start = CoroutineStart.UNDISPATCHED) { store.ids() }
        cancelled.cancelAndJoin()
        withdrawn.cancelAndJoin()
        release.complete()
        assertThat(read.await()).containsExactly("held", "submitted")
        store.insert("z")
        assertThat(store.ids()).doesNotContain("withdrawn")
    }

    @Test
    fun a_cancelled_select_stops_and_lets_the_next_statement_run() = test {
        store.execute("INSERT INTO cars DOCUMENTS ({'_id': 'a', 'n': :n})", mapOf("n" to (1..5000).toList()))
        val endless = "SELECT * FROM cars WHERE ANY a IN n SATISFIES ANY b IN n SATISFIES ANY c IN n SATISFIES a + b + c < 0 END END END"
        val select = launch(start = CoroutineStart.UNDISPATCHED) { store.execute(endless) }
        Wait.until { ditto.javaInstance.store.execute("SELECT * FROM system:active_requests").items.any { "SATISFIES" in it.jsonString() } }
        select.cancelAndJoin()
        assertThat(store.ids()).containsExactly("a")
    }

    @Test
    fun a_transaction_commits_only_when_its_block_says_so() = test {
        val failure = IllegalStateException("out of stock")
        val thrown = assertThrows<IllegalStateException> { store.transaction<Unit> { throw failure.apply { it.insert("thrown") } } }
        assertThat(thrown).isSameAs(failure)
        assertThat(store.transaction<Unit> { Rollback.apply { it.insert("rolled back") } }).isEqualTo(Rollback)
        holdWriteLock(store, Job()).cancelAndJoin()

        val committed = store.transaction("sale") { transaction ->
            transaction.insert("kept")
            assertThrows<StoreException> { transaction.insert("kept") }
            assertThat(transaction.ids()).containsExactly("kept")
            Commit(transaction)
        }
        assertThat(assertThrows<StoreException> { (committed as Commit).value.ids() }).hasMessageContaining("sale")
        assertThat(store.ids()).containsExactly("kept")
    }

    @Test
    fun a_transaction_that_is_cancelled_around_its_commit_reports_what_has_happened() = test {
        val reported = mutableListOf<String>()
        for (round in 100..160) {
            val ending = Job()
            val transaction = launch {
                store.transaction { Commit(it.insert("$round")).also { ending.complete() } }
                reported += "$round"
            }
            ending.join()
            LockSupport.parkNanos((round - 100) * 20_000L)
            transaction.cancelAndJoin()
        }
        store.insert("last")
        assertThat(store.ids()).isEqualTo(reported + "last")
    }

    @Test
    fun a_transaction_may_read_the_store_but_never_waits_for_itself() = test {
        store.transaction { transaction ->
            transaction.insert("a")
            withContext(Dispatchers.Default) {
                assertThat(store.ids()).isEmpty()
                assertThrows<StoreException> { store.insert("b") }
                assertThrows<StoreException> { store.transaction { Commit() } }
            }
            ditto.close()
            Commit()
        }
        assertThat(open(config()).store.ids()).containsExactly("a")
    }

    @Test
    fun an_idle_transaction_times_out_and_its_block_is_cancelled() = test {
        store.execute("ALTER SYSTEM SET transaction_idle_timeout_seconds = 1")
        assertThat(assertThrows<StoreException> { store.transaction<Unit> { awaitCancellation() } }.reason)
            .isEqualTo(StoreExceptionReason.TransactionTimeout)
    }

    @Test
    fun a_slow_observer_skips_to_the_newest_result() = test {
        val release = Job()
        val seen = Channel<Pair<List<String>, DittoDiff>>(Channel.UNLIMITED)
        store.insert("a")
        store.registerObserver(all) { result, diff ->
            seen.send(result.ids to diff)
            release.join()
        }
        assertThat(seen.receive().second.insertions).containsExactly(0)
        store.insert("b")
        store.insert("c")
        store.execute("EVICT FROM cars WHERE _id = 'a'")
        store.observe(all).first()
        release.complete()
        assertThat(seen.receive()).isEqualTo(listOf("b", "c") to DittoDiff(setOf(0, 1), setOf(0), emptySet(), emptyList()))
    }

    @Test
    fun the_failures_of_observers_reach_the_application() = test {
        val observer = store.registerObserver(all) { error("bad row") }
        assertThat(ditto.backgroundFailures.first()).hasMessageContaining("bad row")
        assertThat(observer.isClosed).isTrue()
        assertThrows<IllegalStateException> { store.collect(all) { error("bad row") } }

        store.execute("ALTER SYSTEM SET dql_statement_memory_mb = 1")
        repeat(20) { store.execute("INSERT INTO cars DOCUMENTS ({'text': :text})", mapOf("text" to "$it".repeat(100_000))) }
        val tooLarge = "SELECT DISTINCT text FROM cars"
        assertThat(assertThrows<StoreException> { store.observe(tooLarge).collect() }).hasMessageContaining("memory")
        assertThat(store.observers).isEmpty()

        val recovered = Job()
        store.registerObserver(tooLarge) { recovered.complete() }
        ditto.backgroundFailures.first { it is StoreException }
        store.execute("DELETE FROM cars WHERE true")
        recovered.join()
    }

    @Test
    fun close_finishes_submitted_work_and_ends_everything_else() = test {
        val flows = listOf(store.observe(all), ditto.presence.observe(), ditto.diskUsage.observe(), ditto.transportCondition)
        flows.forEach { flow -> Job().apply { launch { flow.collect { complete() } } }.join() }
        val observer = store.registerObserver(all) { }
        val subscription = ditto.sync.registerSubscription("SELECT * FROM cars")
        launch(start = CoroutineStart.UNDISPATCHED) { assertThrows<DittoException.FatalException> { ditto.sync.awaitSyncedToServer(1u) } }
        launch(start = CoroutineStart.UNDISPATCHED) { store.transaction { Commit(it.insert("a")) } }
        launch(start = CoroutineStart.UNDISPATCHED) { store.insert("b") }

        ditto.close()

        ditto.sync.start()
        assertThat(listOf(observer.isClosed, subscription.isClosed, !ditto.sync.isActive)).containsOnly(true)
        assertThrows<DittoException.FatalException> { store.ids() }
        assertThrows<IllegalStateException> { store.registerObserver(all) { } }
        assertThat(open(config()).store.ids()).containsExactly("a", "b")
    }

    @Test
    fun an_unconfined_coroutine_may_make_waiting_calls_wherever_it_resumes() = test {
        withContext(Dispatchers.Unconfined) {
            repeat(50) {
                assertThrows<StoreException> { store.observe("SELEC").first() }
                ditto.sync.stop()
            }
        }
        val collecting = Job()
        val collector = launch(Dispatchers.Unconfined) { ditto.use { store.collect(all) { collecting.complete() } } }
        collecting.join()
        ditto.close()
        collector.join()
        assertThat(open(config()).store.ids()).isEmpty()
    }

    @Test
    fun cancellation_stops_the_copy_of_an_attachment() = test {
        val reading = Job()
        val closed = Job()
        val endless = object : InputStream() {
            override fun read() = 0.also { reading.complete() }

            override fun close() {
                closed.complete()
            }
        }
        val copy = launch { store.newAttachment(endless) }
        reading.join()
        copy.cancelAndJoin()
        closed.join()
    }
}
