package io.ibid.kotlin

/** Ditto's aid for testing a crash reporter. */
object DittoExperimental {
    /** @throws DittoException.UnsupportedException always */
    @JvmStatic
    fun triggerTestPanic(): Unit = throw exceptionOf("sdk/unsupported", "Cannot trigger a test panic: Ibid has no native core")
}
