package io.ibid.kotlin

/** Runs a call of the Java SDK, and throws its failure as this API's exception. */
internal inline fun <T> translating(call: () -> T): T = try {
    call()
} catch (failure: io.ibid.DittoException) {
    throw translate(failure)
}

internal fun translate(failure: Throwable): DittoException = when {
    failure is DittoException -> failure
    failure !is io.ibid.DittoException -> DittoException.UnknownException("internal/unknown", failure.toString(), failure)
    failure.code == "store/closed" -> DittoException.FatalException(failure.code, failure.message, failure)
    failure is io.ibid.DittoException.StoreException -> DittoException.StoreException(failure.code, failure.message, failure)
    else -> exceptionOf(failure.code, failure.message, failure)
}

internal fun exceptionOf(code: String, message: String?, cause: Throwable? = null): DittoException = when (code.substringBefore('/')) {
    "query", "store" -> DittoException.StoreException(code, message, cause)
    "transport", "sync" -> DittoException.TransportException(code, message, cause)
    "sdk" -> DittoException.UnsupportedException(code, message, cause)
    "activation" -> DittoException.ActivationException(code, message, cause)
    "authentication" -> DittoException.AuthenticationException(code, message, cause)
    "encryption" -> DittoException.EncryptionException(code, message, cause)
    "io" -> DittoException.IoException(code, message, cause)
    "presence" -> DittoException.PresenceException(code, message, cause)
    "validation" -> DittoException.ValidationException(code, message, cause)
    else -> DittoException.UnknownException(code, message, cause)
}
