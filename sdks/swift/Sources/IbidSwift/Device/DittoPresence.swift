import Foundation

/// The transport of a connection.
public enum DittoConnectionType: String, Decodable, Sendable {
    case bluetooth = "Bluetooth"
    case accessPoint = "AccessPoint"
    case p2pWiFi = "P2PWiFi"
    case webSocket = "WebSocket"
}

/// A link between two peers.
public struct DittoConnection: Decodable, Hashable, Identifiable, Sendable {
    public let id: String
    /// The keys of the two peers.
    public let peer1, peer2: String
    public let type: DittoConnectionType

    private enum CodingKeys: String, CodingKey {
        case id, peer1, peer2
        case type = "connectionType"
    }
}

/// A device of the mesh.
public struct DittoPeer: Decodable, Hashable, Identifiable, Sendable {
    public private(set) var peerKey = ""
    public private(set) var deviceName = ""
    public private(set) var os: String?
    public private(set) var dittoSDKVersion: String?
    public private(set) var isConnectedToDittoServer = false
    public private(set) var isCompatible: Bool?
    public private(set) var connections: [DittoConnection] = []

    private var metadata, identityMetadata: EncodedValue?

    public var id: String { peerKey }
    /// What the peer says about itself.
    public var peerMetadata: [String: Any?] { metadata?.map ?? [:] }
    /// What the server says about the peer's user.
    public var identityServiceMetadata: [String: Any?] { identityMetadata?.map ?? [:] }

    fileprivate init() {}

    private enum CodingKeys: String, CodingKey {
        case peerKey, deviceName, os, isConnectedToDittoServer, isCompatible, connections
        case dittoSDKVersion = "dittoSdkVersion"
        case metadata = "peerMetadata"
        case identityMetadata = "identityServiceMetadata"
    }
}

/// This device, and the others that it knows of.
public struct DittoPresenceGraph: Decodable, Hashable, Sendable {
    public let localPeer: DittoPeer
    public let remotePeers: [DittoPeer]

    /// Each connection of the graph, once.
    public var allConnectionsByID: [String: DittoConnection] {
        Dictionary(([localPeer] + remotePeers).flatMap(\.connections).map { ($0.id, $0) }) { first, _ in first }
    }
}

/// A peer that wants to connect.
public struct DittoConnectionRequest: Decodable, Sendable {
    public let peerKey: String
    public let connectionType: DittoConnectionType

    fileprivate let id: Int
    private let metadata, identityMetadata: String

    /// What the peer says about itself.
    public var peerMetadata: [String: Any?] { Self.parse(metadata) }
    public var peerMetadataJSONData: Data { Data(metadata.utf8) }
    /// What the server says about the peer's user.
    public var identityServiceMetadata: [String: Any?] { Self.parse(identityMetadata) }
    public var identityServiceMetadataJSONData: Data { Data(identityMetadata.utf8) }

    private static func parse(_ json: String) -> Fields {
        logFailure(of: "Parsing a peer's metadata") { try EncodedValue(json: json).map } ?? [:]
    }
}

/// The answer to a ``DittoConnectionRequest``.
public enum DittoConnectionRequestAuthorization: Sendable {
    case allow
    case deny
}

/// Decides on a connection. An error denies it, and so does no answer within 10 seconds.
public typealias DittoConnectionRequestHandler = @Sendable (DittoConnectionRequest) async throws ->
    DittoConnectionRequestAuthorization

/// The devices of the mesh.
public final class DittoPresence: Sendable {
    private struct Local: Decodable {
        let metadata: EncodedValue
        let metadataJson: String
    }

    private let client: Client
    private let requests = HandlerSlot<DittoConnectionRequestHandler>()

    init(_ client: Client) { self.client = client }

    public var graph: DittoPresenceGraph {
        client.get("presence.graph") ?? DittoPresenceGraph(localPeer: DittoPeer(), remotePeers: [])
    }

    /// The graph, and then the newest after each change. It throws when the database closes.
    public var graphs: AsyncThrowingStream<DittoPresenceGraph, any Error> { Watch(client).stream("presence.observe") }

    /// Calls the handler on the main queue with the graph, and at most twice a second when that changes.
    public func observe(didChangeHandler: @escaping @MainActor (DittoPresenceGraph) -> Void) -> DittoObserver {
        DittoObserver(
            client, "presence.observe", on: .main, backlog: DittoObserver.latest, handler: onMain(didChangeHandler))
    }

    /// What this device tells the others about itself.
    public var peerMetadata: [String: Any?] { client.get("presence.get", as: Local.self)?.metadata.map ?? [:] }

    public var peerMetadataJSONData: Data {
        Data((client.get("presence.get", as: Local.self)?.metadataJson ?? "{}").utf8)
    }

    /// Sets the metadata, which may have 4,096 bytes as JSON.
    public func setPeerMetadata(_ metadata: [String: Any?]) throws {
        try client.call("presence.set", ["metadata": EncodedValue(metadata: metadata)])
    }

    public func setPeerMetadataJSONData(_ json: Data) throws {
        try client.call("presence.set", ["metadataJson": String(decoding: json, as: UTF8.self)])
    }

    /// Is asked about each new connection, in a task of its own. Without a handler, all are allowed.
    public var connectionRequestHandler: DittoConnectionRequestHandler? {
        get { requests.handler }
        set {
            requests.replace(with: newValue) { [client] handler in
                let watch = Watch(client)
                try watch.start("presence.connectionRequests") { (event: Result<DittoConnectionRequest, DittoError>) in
                    guard let request = logFailure(of: "A connection request", in: { try event.get() }) else { return }
                    Task {
                        var isAllowed = false
                        do {
                            isAllowed = try await handler(request) == .allow
                        } catch {
                            logFailure(of: "The handler of connection requests", error)
                        }
                        client.tell("presence.decide", ["id": request.id, "isAllowed": isAllowed])
                    }
                }
                return watch
            }
        }
    }
}
