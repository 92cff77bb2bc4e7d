/// Starts and stops sync, and chooses what arrives.
public final class DittoSync: Sendable {
    private let client: Client

    init(_ client: Client) { self.client = client }

    public var isActive: Bool { client.get("sync.isActive") ?? false }

    /// The subscriptions that have not ended.
    public var subscriptions: Set<DittoSyncSubscription> { client.owners() }

    /// Starts the transports. With a server, set ``DittoAuthenticator/expirationHandler`` first.
    public func start() throws { try client.call("sync.start") }

    /// Stops the transports, and keeps the subscriptions.
    public func stop() { client.tell("sync.stop") }

    /// Asks other peers for the documents that a SELECT matches.
    @discardableResult
    public func registerSubscription(
        query: String, arguments: [String: Any?]? = nil, options: DittoSyncSubscriptionOptions = .init()
    ) throws -> DittoSyncSubscription {
        try DittoSyncSubscription(client, Query(query, arguments), options.priority)
    }

    /// Waits until this device has all that its subscriptions select of what its remote peers had at connection, or
    /// until the task is cancelled.
    public func whenSubscriptionsComplete() async throws { try await arrival("sync.completion", [:]) }

    /// Waits until a server has stored a commit of this device, or until the task is cancelled.
    public func whenSyncedToServer(commitID: Int64) async throws {
        try await arrival("sync.arrival", ["commit": commitID])
    }

    /// Waits until a peer has stored a commit of this device, or until the task is cancelled.
    public func whenSynced(commitID: Int64, peerKey: String) async throws {
        try await arrival("sync.arrival", ["commit": commitID, "peerKey": peerKey])
    }

    /// Reports on the main queue whether a configured address is connected, and otherwise why the last dial has failed.
    public func observeConnection(_ handler: @escaping @MainActor (Bool, _ failure: String?) -> Void) -> DittoObserver {
        let report = onMain { (state: EncodedValue) in handler(state.value as? Bool == true, state.value as? String) }
        return DittoObserver(client, "sync.connection", on: .main, backlog: DittoObserver.many, handler: report)
    }

    private func arrival(_ method: String, _ request: Fields) async throws {
        for try await hasArrived: Bool in Watch(client).stream(method, request) where hasArrived { return }
        throw CancellationError()
    }
}

/// How urgently a device wants the first transfer of a subscription.
///
/// Later changes arrive in one order for all priorities.
public enum DittoSyncSubscriptionPriority: String, Sendable {
    /// For the few documents without which the user cannot begin.
    case high
    /// The default.
    case normal
    /// For documents that can wait for those of the default priority.
    case low
    /// For large collections that can wait for all others.
    case bulk
}

/// The options of a subscription.
public struct DittoSyncSubscriptionOptions: Hashable, Sendable {
    /// Remote peers complete the more urgent subscriptions first.
    public var priority: DittoSyncSubscriptionPriority

    public init(priority: DittoSyncSubscriptionPriority = .normal) { self.priority = priority }
}

/// Lasts until it is cancelled or the database closes, also if the app does not retain it.
public final class DittoSyncSubscription: Hashable, Sendable {
    private let watch: Watch
    private let query: Query

    fileprivate init(_ client: Client, _ query: Query, _ priority: DittoSyncSubscriptionPriority) throws {
        (watch, self.query) = (Watch(client), query)
        var request = query.fields
        request["priority"] = priority.rawValue
        try watch.start("sync.subscribe", request, owner: self) { (event: Result<EncodedValue, DittoError>) in
            logFailure(of: "The subscription \"\(query.text)\"") { try event.get() }
        }
    }

    public var queryString: String { query.text }

    public var queryArguments: [String: Any?]? { query.arguments }

    /// Whether it has ended, for any reason.
    public var isCancelled: Bool { !watch.isActive }

    /// Ends it, and keeps the documents that have arrived. Idempotent.
    public func cancel() { watch.cancel() }

    public static func == (a: DittoSyncSubscription, b: DittoSyncSubscription) -> Bool { a === b }
    public func hash(into hasher: inout Hasher) { hasher.combine(watch) }
}
