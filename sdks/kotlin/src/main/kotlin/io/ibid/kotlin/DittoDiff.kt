package io.ibid.kotlin

/** How a result differs from the one delivered before. [deletions] are indices of the old items; the other sets, of the new ones. */
data class DittoDiff(val insertions: Set<Int>, val deletions: Set<Int>, val updates: Set<Int>, val moves: List<Move>) {
    /** An item whose order relative to the other items has changed. */
    data class Move(val from: Int, val to: Int)
}

/** Compares each list of items with the one before. In the first list, every item is an insertion. */
@Suppress("DEPRECATION") // Java's replacement is a listener, which cannot report a failed query
class DittoDiffer {
    private val delegate = io.ibid.DittoDiffer()

    fun diff(items: List<DittoQueryResultItem>): DittoDiff {
        val diff = delegate.diff(if (items is LazyItems) items.delegates else items.map { it.delegate })
        return DittoDiff(diff.insertions, diff.deletions, diff.updates, diff.moves.map { DittoDiff.Move(it.from, it.to) })
    }
}
