package io.ibid.kotlin

import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.conflate

/** Reports the disk space that a database uses. */
class DittoDiskUsage internal constructor(private val bridge: Bridge) {
    private val delegate = bridge.ditto.diskUsage

    /** The tree of the persistence directory, which is listed while the caller waits. */
    val item: DittoDiskUsageItem get() = offMainThread { itemOf(delegate.current) }

    /** The tree, and the newest one at most once a second while it changes. Completes when the database is closed. */
    fun observe(): Flow<DittoDiskUsageItem> = bridge.watch { emit -> delegate.observe { emit(itemOf(it)) } }.conflate()

    private fun itemOf(item: io.ibid.DittoDiskUsageItem): DittoDiskUsageItem {
        val type = DittoFileSystemType.entries.single { it.name.equals(item.type.name, ignoreCase = true) }
        return DittoDiskUsageItem(type, item.path, item.sizeInBytes, item.children?.map(::itemOf))
    }
}

/** A file or directory. Its [path] is relative to the persistence directory. Only a directory has [childItems]. */
data class DittoDiskUsageItem(
    val type: DittoFileSystemType,
    val path: String,
    val sizeInBytes: Long,
    val childItems: List<DittoDiskUsageItem>?,
)

enum class DittoFileSystemType { Directory, File, Symlink }
