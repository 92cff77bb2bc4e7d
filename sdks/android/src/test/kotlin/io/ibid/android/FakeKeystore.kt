package io.ibid.android

import android.security.keystore.KeyGenParameterSpec
import java.io.InputStream
import java.io.OutputStream
import java.security.Key
import java.security.KeyStoreSpi
import java.security.Provider
import java.security.ProviderException
import java.security.SecureRandom
import java.security.cert.Certificate
import java.security.spec.AlgorithmParameterSpec
import java.util.concurrent.ConcurrentHashMap
import javax.crypto.KeyGeneratorSpi
import javax.crypto.SecretKey
import javax.crypto.spec.SecretKeySpec

/** Robolectric has no Keystore. This one keeps AES keys in memory. */
class FakeKeystore : Provider("AndroidKeyStore", "1", "for tests") {
    val secrets = ConcurrentHashMap<String, SecretKey>()

    @Volatile
    var isBusy = false

    init {
        offer("KeyStore", name) { Store() }
        offer("KeyGenerator", "AES") { Generator() }
    }

    private fun offer(type: String, algorithm: String, create: () -> Any) = putService(
        object : Service(this, type, algorithm, type, null, null) {
            override fun newInstance(parameter: Any?) = create()
        },
    )

    private fun unused(): Nothing = throw UnsupportedOperationException()

    private inner class Generator : KeyGeneratorSpi() {
        private lateinit var wanted: KeyGenParameterSpec

        override fun engineInit(parameters: AlgorithmParameterSpec, random: SecureRandom?) {
            wanted = parameters as KeyGenParameterSpec
        }

        override fun engineGenerateKey() =
            SecretKeySpec(ByteArray(wanted.keySize / 8).also(SecureRandom()::nextBytes), "AES").also { secrets[wanted.keystoreAlias] = it }

        override fun engineInit(random: SecureRandom?) = unused()
        override fun engineInit(size: Int, random: SecureRandom?) = unused()
    }

    private inner class Store : KeyStoreSpi() {
        override fun engineGetKey(alias: String, password: CharArray?) = if (isBusy) throw ProviderException("busy") else secrets[alias]

        override fun engineDeleteEntry(alias: String) {
            secrets.remove(alias)
        }

        override fun engineLoad(stream: InputStream?, password: CharArray?) = Unit
        override fun engineStore(stream: OutputStream, password: CharArray) = unused()
        override fun engineGetCertificateChain(alias: String) = unused()
        override fun engineGetCertificate(alias: String) = unused()
        override fun engineGetCreationDate(alias: String) = unused()
        override fun engineSetKeyEntry(alias: String, key: Key, password: CharArray, chain: Array<Certificate>) = unused()
        override fun engineSetKeyEntry(alias: String, key: ByteArray, chain: Array<Certificate>) = unused()
        override fun engineSetCertificateEntry(alias: String, certificate: Certificate) = unused()
        override fun engineAliases() = unused()
        override fun engineContainsAlias(alias: String) = unused()
        override fun engineSize() = unused()
        override fun engineIsKeyEntry(alias: String) = unused()
        override fun engineIsCertificateEntry(alias: String) = unused()
        override fun engineGetCertificateAlias(certificate: Certificate) = unused()
    }
}
