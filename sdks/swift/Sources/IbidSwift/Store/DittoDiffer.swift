import Foundation

/// The way from one list of items to the next. Deletions and `from` count in the old list, and the rest in the new one.
public struct DittoDiff: Sendable {
    public var insertions = IndexSet()
    public var deletions = IndexSet()
    public var updates = IndexSet()
    public var moves: [(from: Int, to: Int)] = []

    /// A diff as the library sends it.
    struct Report: Decodable {
        let insertions, deletions, updates: [Int]
        let moves: [[Int]]

        var diff: DittoDiff {
            DittoDiff(
                insertions: IndexSet(insertions), deletions: IndexSet(deletions), updates: IndexSet(updates),
                moves: moves.map { ($0[0], $0[1]) })
        }
    }

    var isEmpty: Bool { insertions.isEmpty && deletions.isEmpty && updates.isEmpty && moves.isEmpty }
}

/// Compares each list of items with the one before, by their ids.
public final class DittoDiffer: Sendable {
    private let last = Locked<[DittoQueryResultItem]>([])

    public init() {}

    /// Returns the changes since the last call. At first, all items are insertions.
    public func diff(_ items: [DittoQueryResultItem]) -> DittoDiff {
        let old = last.replace(with: items)
        let runs = SharedRun.all(from: old, to: items)
        let lists: Fields = ["before": abridge(old, runs.map(\.old)), "after": abridge(items, runs.map(\.new))]
        return logFailure(of: "A diff") {
            try Client.process.call("results.diff", lists).decode(DittoDiff.Report.self).diff
        } ?? DittoDiff()
    }

    /// Encodes a list, with a negative length in place of each shared run.
    private func abridge(_ items: [DittoQueryResultItem], _ shared: [Range<Int>]) -> Data {
        var (rows, next) = (Data(), 0)
        for run in shared {
            rows.append(DittoQueryResultItem.join(items[next..<run.lowerBound]))
            if !run.isEmpty { withUnsafeBytes(of: Int32(-run.count).bigEndian) { rows.append(contentsOf: $0) } }
            next = run.upperBound
        }
        return rows
    }
}
