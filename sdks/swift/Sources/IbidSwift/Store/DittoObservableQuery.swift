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
        do {
            let started = try DittoStoreObserver(store, Query(query, arguments)) { [weak self] event, _ in
                decoding.async { [weak self] in
                    let update = Update(event)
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

        init(_ event: DittoStoreObserver.Event) {
            switch event {
            case .failed(let failure), .ended(let failure):
                error = failure
            case .result(let result, let signal):
                var decoded: [Item] = []
                for item in result.items {
                    do {
                        decoded.append(try item.decode())
                    } catch {
                        self.error = self.error ?? error
                    }
                }
                (items, signalNext) = (decoded, signal)
            }
        }
    }
}
