package io.ibid.kotlin

/** A resource that stays active until it is closed. */
interface DittoResource : AutoCloseable {
    /** May be called more than once. */
    override fun close()
}
