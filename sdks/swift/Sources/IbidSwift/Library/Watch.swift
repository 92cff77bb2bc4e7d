import Foundation

/// A call that has events until it is cancelled or fails.
struct Watch: Sendable, Hashable {
    let client: Client
    let id: UInt64

    init(_ client: Client) { (self.client, id) = (client, client.newID()) }

    static func == (a: Watch, b: Watch) -> Bool { a.client === b.client && a.id == b.id }
    func hash(into hasher: inout Hasher) { hasher.combine(id) }

    var isActive: Bool { client.isActive(id) }

    func cancel() { client.cancel(id) }

    /// Starts the watch. `receive` runs on the client's thread, and a failure is its last call.
    func start<Event: Decodable>(
        _ method: String, _ arguments: Fields = [:], owner: (any Sendable)? = nil,
        receive: @escaping @Sendable (Result<Event, DittoError>) -> Void
    ) throws {
        try client.watch(id, method, request: CBORWriter.encode(arguments), owner: owner) { message in
            let event = Result { try message.get().decode(Event.self) }.mapError(DittoError.init)
            if case .failure = event { cancel() }
            receive(event)
        }
    }

    /// Starts the watch, and passes its events to a handler, one at a time. While the handler is busy, the newest
    /// `backlog` events wait.
    func start<Event: Decodable & Sendable>(
        _ method: String, on queue: DispatchQueue, backlog: Int, handler: @escaping @Sendable (Event) -> Void
    ) throws {
        let mailbox = Mailbox<Event>(queue: queue, capacity: backlog) { if isActive { handler($0) } }
        try start(method) { (event: Result<Event, DittoError>) in
            logFailure(of: "The watch \(method)") { mailbox.post(try event.get()) }
        }
    }

    /// Starts the watch, and returns its events. A slow reader skips to the newest. The stream's end cancels the watch.
    func stream<Event: Decodable & Sendable>(_ method: String, _ arguments: Fields = [:]) -> AsyncThrowingStream<
        Event, any Error
    > {
        let (stream, events) = AsyncThrowingStream.makeStream(of: Event.self, bufferingPolicy: .bufferingNewest(1))
        events.onTermination = { _ in cancel() }
        do {
            try start(method, arguments) { (event: Result<Event, DittoError>) in
                events.yield(with: event.mapError { $0 })
            }
        } catch {
            events.finish(throwing: error)
        }
        return stream
    }
}

/// Passes items to a handler on a queue, in order and one at a time, also if the queue is concurrent.
final class Mailbox<Item: Sendable>: Sendable {
    private let queue: DispatchQueue
    private let capacity: Int
    private let handler: @Sendable (Item) -> Void
    /// The items that wait, or nil while no delivery is scheduled or running.
    private let unread = Locked<[Item]?>(nil)

    /// An item beyond the capacity replaces the oldest.
    init(queue: DispatchQueue, capacity: Int, handler: @escaping @Sendable (Item) -> Void) {
        (self.queue, self.capacity, self.handler) = (queue, capacity, handler)
    }

    func post(_ item: Item) {
        let wasIdle = unread.withLock { unread in
            defer { unread = (unread ?? []).suffix(capacity - 1) + [item] }
            return unread == nil
        }
        if wasIdle { queue.async { self.deliver() } }
    }

    private func deliver() {
        if let item = unread.withLock({ $0?.removeFirst() }) { handler(item) }
        let hasMore = unread.withLock { unread in
            if unread?.isEmpty == true { unread = nil }
            return unread != nil
        }
        if hasMore { queue.async { self.deliver() } }
    }
}

/// Calls a handler for as long as the app retains it, or until `stop`.
public final class DittoObserver: Sendable {
    /// The backlog of events that each replace the last.
    static let latest = 1
    /// The backlog of events that each count.
    static let many = 1024

    private let watch: Watch
    /// Names the observer in the log.
    private let subject: String
    private let hasDelivered = Locked(false)

    init(_ watch: Watch, subject: String) { (self.watch, self.subject) = (watch, subject) }

    /// A failure is logged, and leaves the observer stopped.
    convenience init<Event: Decodable & Sendable>(
        _ client: Client, _ method: String, on queue: DispatchQueue, backlog: Int,
        handler: @escaping @Sendable (Event) -> Void
    ) {
        self.init(Watch(client), subject: method)
        logFailure(of: "The watch \(method)") {
            try watch.start(method, on: queue, backlog: backlog) { [hasDelivered] (event: Event) in
                hasDelivered.replace(with: true)
                handler(event)
            }
        }
    }

    deinit {
        if !hasDelivered.value, watch.isActive {
            DittoLogger.log(
                .warning,
                "The observer of \"\(subject)\" was released before its first result. Retain it while you need it")
        }
        stop()
    }

    func onDelivery() { hasDelivered.replace(with: true) }

    /// Whether it has ended, for any reason.
    public var isStopped: Bool { !watch.isActive }

    /// Ends it, without waiting for a handler that is running. Idempotent.
    public func stop() { watch.cancel() }
}

/// A handler of the app, with the watch through which the library asks it.
final class HandlerSlot<Handler: Sendable>: Sendable {
    private let current = Locked<(handler: Handler, watch: Watch)?>(nil)
    /// Keeps the watch that started last the current one.
    private let replacing = NSRecursiveLock()

    var handler: Handler? { current.value?.handler }

    /// The new watch starts before the former ends, so that no question meets the library's default in between.
    func replace(with handler: Handler?, start: (Handler) throws -> Watch) {
        replacing.withLock {
            logFailure(of: "Setting a handler") {
                current.replace(with: try handler.map { ($0, try start($0)) })?.watch.cancel()
            }
        }
    }
}

/// Turns a handler of the main actor into one that `DispatchQueue.main` may call.
func onMain<Event: Sendable>(_ handler: @escaping @MainActor (Event) -> Void) -> @Sendable (Event) -> Void {
    { event in MainActor.assumeIsolated { handler(event) } }
}
