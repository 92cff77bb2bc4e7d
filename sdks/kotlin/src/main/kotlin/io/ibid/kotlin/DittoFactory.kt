package io.ibid.kotlin

import io.ibid.kotlin.platform.DittoPlatform
import io.ibid.kotlin.serialization.plainOf
import java.nio.file.Files
import java.nio.file.Path
import kotlin.coroutines.ContinuationInterceptor
import kotlinx.coroutines.CancellationException
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.withContext

/** Opens and deletes databases. */
object DittoFactory {
    /**
     * Opens a database, and creates it if needed. The caller waits until the files are read, although Android's main thread does not read
     * them itself. [open] suspends instead.
     *
     * @param coroutineScope its dispatcher runs the handlers: by default `Main` on Android, and `Default` on a JVM. Its job is not used
     * @throws DittoException if the key does not fit, the directory is locked or damaged, or the configuration is invalid
     */
    @JvmOverloads
    fun create(config: DittoConfig, coroutineScope: CoroutineScope? = null): Ditto = offMainThread {
        val dispatcher = coroutineScope?.coroutineContext?.get(ContinuationInterceptor) ?: DittoPlatform.current.dispatcher
        val opened = withCaFile(config.serverCaPem) { io.ibid.DittoFactory.create(prepare(config, it)) }
        Ditto(config, Bridge(opened, dispatcher))
    }

    /** Like [create], but suspends. If the caller is cancelled, the database is closed again. */
    suspend fun open(config: DittoConfig, coroutineScope: CoroutineScope? = null): Ditto {
        var opened: Ditto? = null
        try {
            return withContext(Dispatchers.IO) { create(config, coroutineScope).also { opened = it } }
        } catch (cancellation: CancellationException) {
            withContext(NonCancellable) { opened?.closeAndJoin() }
            throw cancellation
        }
    }

    /** Deletes a closed database from this device, if there is one. It fails if it finds work that the server lacks. */
    @JvmOverloads
    fun deleteStore(databaseId: String, persistenceDirectory: String? = null): Unit = offMainThread {
        io.ibid.DittoFactory.deleteStore(prepare(DittoConfig(databaseId, persistenceDirectory = persistenceDirectory)))
    }

    /** Like the other [deleteStore]. The key in [config] lets it look for undelivered work in an encrypted database. */
    fun deleteStore(config: DittoConfig): Unit = offMainThread { io.ibid.DittoFactory.deleteStore(prepare(config)) }

    /** Deletes a closed database even with undelivered work, which is then lost. */
    @JvmOverloads
    fun discardStore(databaseId: String, persistenceDirectory: String? = null): Unit = offMainThread {
        io.ibid.DittoFactory.discardStore(prepare(DittoConfig(databaseId, persistenceDirectory = persistenceDirectory)))
    }

    /** Encrypts a closed database, or rotates its key. [config] has the present key, if there is one. */
    suspend fun changeEncryptionKey(config: DittoConfig, newKey: DittoEncryptionKey): Unit = withContext(Dispatchers.IO) {
        translating { io.ibid.DittoFactory.changeEncryptionKey(prepare(config), newKey.toJava()) }
    }

    private fun prepare(config: DittoConfig, caFile: Path? = null): io.ibid.DittoConfig {
        Bridge.awaitPendingCloses()
        if (config.experimental.coreExceptionBridgingEnabled) {
            DittoLog.w(LOG_TAG, "The setting coreExceptionBridgingEnabled has no effect: Ibid has no native core")
        }
        val builder = io.ibid.DittoConfig.Builder(config.databaseId)
            .persistenceDirectory(config.persistenceDirectory)
            .encryptionKey(config.encryptionKey?.toJava())
            .systemParameters(config.systemParameters.mapValues { (name, value) -> parameter(name, value) })
            .serverCaFile(caFile)
        when (val connect = config.connect) {
            is DittoConfig.Connect.Server -> builder.serverConnect(connect.url)
            is DittoConfig.Connect.SmallPeersOnly -> builder.smallPeersOnlyConnect(connect.privateKey)
        }
        return builder.build()
    }

    private fun parameter(name: String, value: Any): Any? = try {
        plainOf(value)
    } catch (failure: RuntimeException) {
        throw exceptionOf("validation/invalid", "The system parameter $name cannot be set: ${failure.message}", failure)
    }

    /** The Java SDK reads a CA from a file, while an app has it as an asset or a constant. */
    private fun <T> withCaFile(pem: String?, use: (Path?) -> T): T {
        if (pem == null) return use(null)
        val file = Files.createTempFile("serverCaPem", ".pem")
        try {
            return use(Files.write(file, pem.toByteArray()))
        } finally {
            if (!file.toFile().delete()) file.toFile().deleteOnExit() // a virus scanner may hold it
        }
    }
}
