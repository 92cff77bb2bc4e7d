import Foundation
import Observation

/// The decoded result of a query, which keeps itself up to date. A view that reads its properties follows the changes.
///
/// The query ends with ``cancel()``, or when the app releases this object.
@MainActor @Observable
public final class DittoObservableQuery<Item: Decodable & Sendable> {
    /// The rows of the newest result. A row that is no `Item` is left out, so that one bad document hides no other.
    public private(set) var items: [Item] = []
    /// Why the query has failed or a row is left out. The next good result clears it.
    public private(set) var error: (any Error)?
    /// True until the first result or error.
    public private(set) var isLoading = true

    @ObservationIgnored private var observer: DittoObserver?

    /// Starts the query. An invalid one sets ``error``, so a view can create it without `try`.
    public init(_ store: DittoStore, query: String, arguments: [String: Any?]? = nil) {
        let decoding = DispatchQueue(label: "ibid.decoding")
        let rows = Locked(DecodedRows())
        do {
            let started = try DittoStoreObserver(store, Query(query, arguments)) { [weak self] event, _ in
                decoding.async { [weak self] in
                    let update = rows.withLock { Update(event, rows: &$0) }
                    DispatchQueue.main.async { [weak self] in self?.show(update) }
                }
            }
            observer = DittoObserver(started.watch, subject: query)
        } catch {
            (self.error, isLoading) = (error, false)
        }
    }

    /// Ends the query, and keeps the items.
    public func cancel() {
        observer?.stop()
        observer = nil
    }

    private func show(_ update: Update) {
        guard let observer else { return }
        observer.onDelivery()
        if let newItems = update.items { items = newItems }
        error = update.error
        if isLoading { isLoading = false }
        update.signalNext?()
    }

    /// An event, decoded away from the main actor.
    private struct Update: Sendable {
        var items: [Item]?
        var error: (any Error)?
        var signalNext: DittoSignalNext?

        init(_ event: DittoStoreObserver.Event, rows: inout DecodedRows) {
            switch event {
            case .failed(let failure), .ended(let failure):
                error = failure
            case .result(let result, _, let signal):
                error = rows.update(to: result.items)
                (items, signalNext) = (rows.values, signal)
            }
        }
    }

    /// The rows of the last result that are an `Item`, so that only changed rows are decoded.
    private struct DecodedRows: Sendable {
        private var sources: [DittoQueryResultItem] = []
        private(set) var values: [Item] = []

        /// Returns the first error.
        mutating func update(to rows: [DittoQueryResultItem]) -> (any Error)? {
            let last = self
            var (next, firstError): (Int, (any Error)?) = (0, nil)
            (sources, values) = ([], [])
            for run in SharedRun.all(from: last.sources, to: rows) {
                for row in rows[next..<run.new.lowerBound] {
                    do {
                        values.append(try row.decode())
                        sources.append(row)
                    } catch {
                        firstError = firstError ?? error
                    }
                }
                sources += last.sources[run.old]
                values += last.values[run.old]
                next = run.new.upperBound
            }
            return firstError
        }
    }
}
