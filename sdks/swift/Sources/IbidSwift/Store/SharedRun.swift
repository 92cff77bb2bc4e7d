/// Consecutive items that two results of an observer have in common, as the same objects.
struct SharedRun {
    /// The number of old items among which an item is sought.
    private static let lookahead = 64

    /// The positions in the old list.
    let old: Range<Int>
    /// The positions in the new list.
    let new: Range<Int>

    /// Returns runs that ascend in both lists. The last one is empty, and marks the end of the lists.
    static func all(from old: [DittoQueryResultItem], to new: [DittoQueryResultItem]) -> [SharedRun] {
        var (runs, from, to) = ([SharedRun](), 0, 0)
        while to < new.count {
            guard let start = old[from...].prefix(lookahead).firstIndex(where: { $0 === new[to] }) else {
                to += 1
                continue
            }
            let newStart = to
            from = start
            while from < old.count && to < new.count && old[from] === new[to] { (from, to) = (from + 1, to + 1) }
            runs.append(SharedRun(old: start..<from, new: newStart..<to))
        }
        return runs + [SharedRun(old: old.count..<old.count, new: new.count..<new.count)]
    }
}
