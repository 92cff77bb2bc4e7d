package io.ibid.kotlin

/** Something that stays active, or holds resources, until it is closed. */
interface DittoResource : AutoCloseable {
    /** May be called more than once. */
    override fun close()
}
