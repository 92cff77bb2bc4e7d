package io.ibid.kotlin

import com.sun.net.httpserver.HttpServer
import io.ibid.peer.runtime.OpenDatabase
import io.ibid.peer.runtime.folder.DatabaseOptions
import io.ibid.peer.transport.tls.Pem
import io.ibid.server.Server
import io.ibid.server.ServerOptions
import io.ibid.server.auth.WebhookProvider
import io.ibid.server.auth.WebhookSigner
import io.ibid.server.tls.TlsChoice
import java.net.InetSocketAddress
import java.nio.file.Path
import java.time.Duration
import java.util.concurrent.CompletableFuture
import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.jsonPrimitive

/** A real server with its own CA. The provider `staff` takes `USER:SECONDS` as a token, and permits only the collection named `USER`. */
class ShopServer(folder: Path) : AutoCloseable {
    private val webhook = HttpServer.create(InetSocketAddress("127.0.0.1", 0), 0).apply {
        createContext("/") { exchange ->
            val token = (Json.parseToJsonElement(exchange.requestBody.reader().readText()) as JsonObject).getValue("token")
            exchange.sendResponseHeaders(200, 0)
            exchange.responseBody.use { it.write(verdict(token.jsonPrimitive.content).toByteArray()) }
        }
        start()
    }
    private val staff =
        WebhookProvider("staff", "http://127.0.0.1:${webhook.address.port}", WebhookSigner(listOf("c2VjcmV0")), Duration.ofMinutes(1))
    private val database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("shop"), "shop"))
    private val server = Server.start(
        database,
        ServerOptions("127.0.0.1", 0).tls(TlsChoice.FromOwnAuthority(emptyList())).developmentToken(TOKEN).providers(listOf(staff)),
    )
    val url = "https://127.0.0.1:${server.port()}"
    val caPem: String = CompletableFuture<String>().apply { server.followAuthority { complete(Pem.of(it)) } }.join()

    init {
        database.sync().start(emptyList(), emptyList())
    }

    private fun verdict(token: String): String {
        if (':' !in token) return """{"authenticated": false, "clientInfo": {"hint": "ask the boss"}}"""
        val (user, seconds) = token.split(':')
        val rule = """{"everything": false, "queriesByCollection": {"$user": ["true"]}}"""
        return """{"authenticated": true, "userID": "$user", "expirationSeconds": $seconds, "clientInfo": {"name": "$user"},
            "permissions": {"read": $rule, "write": $rule}}"""
    }

    override fun close() {
        server.close()
        database.close()
        webhook.stop(0)
    }

    companion object {
        const val TOKEN = "a-development-token"
    }
}
