package io.ibid.kotlin

import io.ibid.kotlin.serialization.DittoCborSerializable
import io.ibid.kotlin.transports.DittoTransportConfig
import java.io.File
import java.io.PrintStream
import java.lang.ref.WeakReference
import java.util.HexFormat
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.Executors
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.CancellationException
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.Job
import kotlinx.coroutines.SupervisorJob
import kotlinx.coroutines.asCoroutineDispatcher
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.job
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonArray
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNull
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import kotlinx.serialization.json.boolean
import kotlinx.serialization.json.jsonArray
import kotlinx.serialization.json.jsonObject
import kotlinx.serialization.json.jsonPrimitive

/** The driver of the shared scenarios. `sdks/scenarios/README.md` has its protocol. */
fun main() = Driver().use { driver ->
    System.`in`.bufferedReader().forEachLine { driver.start(Request(Json.parseToJsonElement(it).jsonObject)) }
}

/** A command, and the transaction whose step it is. */
private class Request(val fields: JsonObject, val transaction: DittoTransaction? = null) {
    val id get() = number("id")
    val query get() = text("query")

    fun textOrNull(name: String) = fields[name]?.jsonPrimitive?.content

    fun text(name: String) = fields.getValue(name).jsonPrimitive.content

    fun number(name: String) = text(name).toLong()

    fun flag(name: String) = fields[name]?.jsonPrimitive?.boolean == true

    fun texts(name: String) = fields.getValue(name).jsonArray.map { it.jsonPrimitive.content }

    fun metadata() = fields.getValue("metadata").jsonObject.mapValues { it.value.jsonPrimitive.content }
}

/** The error with which the block of a transaction fails. */
private class AppFailure : RuntimeException()

/** What an app has left of a database. The weak reference serves only to close it. */
private class OnlyStore(val store: DittoStore, private val owner: WeakReference<Ditto>) : AutoCloseable {
    override fun close() = checkNotNull(owner.get()) { "An open database has lost its Ditto" }.close()
}

private class Driver : AutoCloseable {
    private val out = PrintStream(System.out, true, Charsets.UTF_8)
    private val scope = CoroutineScope(SupervisorJob() + Dispatchers.IO)
    private val objects = ConcurrentHashMap<Long, AutoCloseable>()
    private val signals = ConcurrentHashMap<Long, () -> Unit>()
    private val transactions = ConcurrentHashMap<Long, DittoTransaction>()
    private val streams = ConcurrentHashMap<Long, Flow<DittoQueryResult>>()

    fun start(request: Request) {
        scope.launch { answer(request) }
    }

    override fun close() = objects.values.filterIsInstance<Ditto>().forEach(Ditto::close)

    private suspend fun answer(request: Request) {
        try {
            write(request, "ok", run(request).takeIf { it != Unit })
        } catch (thrown: Exception) {
            write(request, "error", mapOf("code" to codeOf(thrown), "message" to thrown.toString()))
        }
    }

    private fun write(request: Request, kind: String, body: Any?) = out.println(jsonOf(mapOf("id" to request.id, kind to body)))

    private suspend fun run(request: Request): Any = when (request.text("op")) {
        "open" -> keep(request, open(request))
        "wait" -> pause(request, null)
        "signal" -> signals.getValue(request.number("target"))()
        "cancel" -> objects.getValue(request.number("target")).close()
        "repeat" -> repeat(request.number("times").toInt()) { run(Request(request.fields.getValue("command").jsonObject)) }
        "executeLate" -> describe(transactions.getValue(request.number("target")).execute(request.query))
        "listen" -> launch(request) { streams.getValue(request.number("target")).collect { pause(request, mapOf("rows" to rows(it))) } }
        "keepOnlyStore" -> {
            objects.compute(request.number("db")) { _, ditto -> OnlyStore((ditto as Ditto).store, WeakReference(ditto)) }
            System.gc()
        }
        else -> when (val database = objects.getValue(request.number("db"))) {
            is OnlyStore -> if (request.text("op") == "close") database.close() else describe(database.store.execute(request.query))
            else -> run(request, database as Ditto)
        }
    }

    private suspend fun run(request: Request, ditto: Ditto): Any = when (val op = request.text("op")) {
        "close" -> ditto.closeAndJoin()
        "execute" -> {
            val target: DittoQueryExecuting = if (request.flag("inTransaction")) request.transaction!! else ditto.store
            describe(target.execute(request.query, arguments(request)))
        }
        "resave" -> describe(ditto.store.execute(request.text("statement"), mapOf("doc" to firstValue(request, ditto))))
        "transaction" -> if (request.flag("blocksUi")) blockUi { transaction(request, ditto) } else transaction(request, ditto)
        "stream" -> streams.set(request.id, ditto.store.observe(request.query))
        "observe" -> keep(request, observe(request, ditto))
        "observeOnce" -> mapOf("rows" to rows(ditto.store.observe(request.query, arguments(request)).first()))
        "subscribe" -> keep(request, subscribe(request, ditto.sync))
        "transports" -> ditto.updateTransportConfig { config ->
            val port = request.textOrNull("listen")?.toInt()
            config.peerToPeer.lan.enabled = request.flag("lan")
            config.connect.tcpServers = request.texts("connect").toMutableSet()
            config.listen.tcp.enabled = port != null
            config.listen.tcp.interfaceIp = "127.0.0.1"
            config.listen.tcp.port = port ?: 0
        }
        "sync" -> if (request.flag("active")) ditto.sync.start() else ditto.sync.stop()
        "awaitComplete" -> ditto.sync.awaitSubscriptionsComplete()
        "awaitSynced" -> ditto.sync.awaitSyncedToServer(request.number("commit").toULong())
        "login" -> mapOf("clientInfo" to ditto.auth!!.login(request.text("token"), request.text("provider")))
        "onExpiration" -> onExpiration(request, ditto.auth!!)
        "logout" -> ditto.auth!!.logout()
        "remember" -> ditto.auth!!.remember(request.text("secret"))
        "lock" -> ditto.auth!!.lock()
        "switchTo" -> ditto.auth!!.switchTo(request.text("user"), request.text("secret"))
        "remembered" -> mapOf("users" to ditto.auth!!.rememberedUsers)
        "status" -> mapOf("userID" to ditto.auth?.status?.userId, "isSyncActive" to ditto.sync.isActive)
        "attach" -> {
            val attachment = ditto.store.newAttachment(request.text("path"), request.metadata())
            keep(request, attachment)
            mapOf("id" to attachment.id, "len" to attachment.len.toLong())
        }
        "fetch" -> fetch(request, ditto)
        "describe" -> {
            ditto.deviceName = request.text("name")
            ditto.presence.setPeerMetadata(request.metadata())
        }
        "presence" -> launch(request) {
            ditto.presence.observe().collect { graph ->
                write(request, "event", mapOf("local" to describe(graph.localPeer), "remote" to graph.remotePeers.map(::describe)))
            }
        }
        else -> error("unknown command $op")
    }

    private fun keep(request: Request, resource: AutoCloseable) {
        objects[request.id] = resource
    }

    private fun launch(request: Request, work: suspend () -> Unit) {
        val job = scope.launch { work() }
        keep(request) { job.cancel() }
    }

    /** Sends an event, and suspends until the command is signalled. */
    private suspend fun pause(request: Request, event: Any?) {
        val signal = Job()
        signals[request.id] = { signal.complete() }
        write(request, "event", event)
        signal.join()
    }

    private suspend fun open(request: Request): Ditto {
        val url = request.textOrNull("url")
        val config = DittoConfig(
            databaseId = request.text("databaseID"),
            connect = url?.let(DittoConfig.Connect::Server) ?: DittoConfig.Connect.SmallPeersOnly(request.textOrNull("privateKey")),
            persistenceDirectory = request.text("directory"),
            encryptionKey = request.textOrNull("encryptionKey")?.let { DittoEncryptionKey.raw(HEX.parseHex(it)) },
            serverCaPem = request.textOrNull("caFile")?.let { File(it).readText() },
        )
        return DittoFactory.open(config).apply { transportConfig = DittoTransportConfig() }
    }

    private suspend fun blockUi(work: suspend () -> Unit) =
        Executors.newSingleThreadExecutor().asCoroutineDispatcher().use { ui -> withContext(ui) { runBlocking { work() } } }

    private suspend fun transaction(request: Request, ditto: Ditto) {
        val job = currentCoroutineContext().job
        keep(request) { job.cancel() }
        if (request.flag("cancellable") || request.flag("blocksUi")) write(request, "event", null)
        ditto.store.transaction(isReadOnly = request.flag("readOnly")) { transaction ->
            transactions[request.id] = transaction
            request.fields.getValue("steps").jsonArray.forEach { answer(Request(it.jsonObject, transaction)) }
            when (request.text("end")) {
                "commit" -> DittoTransaction.Result.Commit()
                "rollback" -> DittoTransaction.Result.Rollback
                else -> throw AppFailure()
            }
        }
    }

    private fun subscribe(request: Request, sync: DittoSync): DittoSyncSubscription {
        val priority = request.textOrNull("priority") ?: return sync.registerSubscription(request.query, arguments(request))
        val options = DittoSyncSubscriptionOptions(DittoSyncSubscriptionPriority.valueOf(priority))
        return sync.registerSubscription(request.query, arguments(request), options)
    }

    /** In this SDK a handler that suspends holds back the next result. */
    private fun observe(request: Request, ditto: Ditto) = ditto.store.registerObserver(request.query, arguments(request)) { result ->
        val event = mapOf("rows" to rows(result))
        if (request.flag("manual")) pause(request, event) else write(request, "event", event)
    }

    private fun onExpiration(request: Request, auth: DittoAuthenticator) {
        val tokens = request.texts("tokens")
        val calls = AtomicInteger()
        auth.expirationHandler = { _, secondsLeft ->
            val token = tokens.getOrNull(calls.getAndIncrement()) ?: tokens.lastOrNull()
            val failure = runCatching { token?.let { auth.login(it, request.text("provider")) } }.exceptionOrNull()
            write(request, "event", mapOf("secondsLeft" to secondsLeft, "error" to failure?.let(::codeOf)))
        }
    }

    private suspend fun fetch(request: Request, ditto: Ditto) {
        val token = firstValue(request, ditto)[request.text("field")].attachmentToken
        launch(request) {
            try {
                ditto.store.observeAttachment(token).collect { write(request, "event", describe(it, request.text("path"))) }
            } catch (failure: DittoException) {
                write(request, "event", mapOf("type" to "failed", "code" to failure.code))
            }
        }
    }

    private suspend fun firstValue(request: Request, ditto: Ditto) = ditto.store.execute(request.query).items.first().value

    private fun arguments(request: Request): DittoArguments = request.fields.getValue("args").jsonObject.mapValues { untag(it.value) }

    private fun untag(value: JsonElement): Any? = when (value) {
        is JsonNull -> null
        is JsonPrimitive -> if (value.isString) value.content else value.boolean
        is JsonArray -> value.map(::untag)
        is JsonObject -> with(Request(value)) {
            textOrNull("\$int")?.toLong()
                ?: textOrNull("\$float")?.let { Double.fromBits(HexFormat.fromHexDigitsToLong(it)) }
                ?: textOrNull("\$bytes")?.let(HEX::parseHex)
                ?: textOrNull("\$float32")?.toFloat()
                ?: textOrNull("\$decimal")?.toBigDecimal()
                ?: textOrNull("\$wide")?.toULong()
                ?: textOrNull("\$instant")?.let { java.time.Instant.ofEpochSecond(0, it.toLong() * 1000) }
                ?: textOrNull("\$attachment")?.let { objects.getValue(it.toLong()) }
                ?: value.mapValues { untag(it.value) }
        }
    }
}

private val HEX = HexFormat.of()

private fun codeOf(thrown: Throwable) = when (thrown) {
    is DittoException -> thrown.code
    is AppFailure -> "app"
    is CancellationException -> "cancelled"
    else -> "driver"
}

private fun tag(value: DittoCborSerializable): Any? = when (value) {
    is DittoCborSerializable.NullValue -> null
    is DittoCborSerializable.BooleanValue -> value.value
    is DittoCborSerializable.Utf8String -> value.value
    is DittoCborSerializable.UnsignedInteger -> mapOf("\$int" to value.value.toString())
    is DittoCborSerializable.NegativeInteger -> mapOf("\$int" to value.value.toString())
    is DittoCborSerializable.DoubleValue -> mapOf("\$float" to HEX.toHexDigits(value.value.toRawBits()))
    is DittoCborSerializable.ByteString -> mapOf("\$bytes" to HEX.formatHex(value.value))
    is DittoCborSerializable.ArrayValue -> value.value.map(::tag)
    is DittoCborSerializable.Dictionary -> value.value.entries.associate { it.key.string to tag(it.value) }
    else -> error("a document holds $value")
}

private fun rows(result: DittoQueryResult) = result.items.map { tag(it.value) }

private fun describe(result: DittoQueryResult) = mapOf(
    "rows" to rows(result),
    "json" to result.items.map { it.jsonString() },
    "ids" to result.mutatedDocumentIds().map(::tag),
    "commit" to result.commitId?.toLong(),
)

private fun describe(peer: DittoPeer) = mapOf(
    "key" to peer.peerKey,
    "name" to peer.deviceName,
    "metadata" to peer.peerMetadata.value.mapValues { it.value.string },
    "isConnectedToServer" to peer.isConnectedToDittoServer,
)

/** Also writes the data of a completed fetch to the path. */
private fun describe(event: DittoAttachmentFetchEvent, path: String) = when (event) {
    is DittoAttachmentFetchEvent.Progress ->
        mapOf("type" to "progress", "downloaded" to event.downloadedBytes.toLong(), "total" to event.totalBytes.toLong())
    is DittoAttachmentFetchResult.Deleted -> mapOf("type" to "deleted")
    is DittoAttachmentFetchResult.Completed -> event.attachment.use {
        it.copyToPath(path)
        mapOf("type" to "completed", "metadata" to tag(it.metadata))
    }
}

private fun jsonOf(plain: Any?): JsonElement = when (plain) {
    null -> JsonNull
    is Boolean -> JsonPrimitive(plain)
    is Number -> JsonPrimitive(plain)
    is String -> JsonPrimitive(plain)
    is List<*> -> JsonArray(plain.map(::jsonOf))
    else -> JsonObject((plain as Map<*, *>).entries.associate { it.key as String to jsonOf(it.value) })
}
