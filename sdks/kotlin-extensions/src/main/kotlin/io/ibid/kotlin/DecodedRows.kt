package io.ibid.kotlin

import io.ibid.DittoDiff
import io.ibid.DittoQueryResult

/** Larger results share the objects of their unchanged rows. */
private const val MAX_DECODED_AGAIN = 1000

/** The decoded rows of an observer's last result. One thread at a time. */
@PublishedApi
@Suppress("DEPRECATION") // DittoDiffer is deprecated in favour of a listener, which a flow cannot use
internal class DecodedRows<T : Any>(private val type: Class<T>) {
    private val differ = io.ibid.DittoDiffer()
    private var last = emptyList<T>()

    fun update(result: DittoQueryResult): Changes<T> {
        val items = result.items
        val diff = differ.diff(items)
        val decode = { position: Int -> items[position].`as`(type) }
        last = if (items.size > MAX_DECODED_AGAIN) patched(diff, items.size, decode) else List(items.size, decode)
        return Changes(last, diff)
    }

    private fun patched(diff: DittoDiff, size: Int, decode: (Int) -> T): List<T> {
        val staying = ArrayList<T>(last.size)
        var from = 0
        for (vacated in (diff.deletions + diff.moves.map { it.from }).sorted() + last.size) {
            staying += last.subList(from, vacated)
            from = vacated + 1
        }
        val next = ArrayList<T>(size)
        val arrivals = diff.insertions + diff.moves.map { it.to }
        for ((earlier, position) in arrivals.sorted().withIndex()) {
            next += staying.subList(next.size - earlier, position - earlier)
            next += decode(position)
        }
        next += staying.subList(next.size - arrivals.size, staying.size)
        (diff.updates - arrivals).forEach { next[it] = decode(it) }
        return next
    }
}
