/// Where a device's description of itself goes.
public enum DittoSmallPeerInfoSyncScope: String, Codable, Sendable {
    case bigPeerOnly = "BigPeerOnly"
    case localPeerOnly = "LocalPeerOnly"
}

/// The document in which a device describes itself to the server's operators.
public final class DittoSmallPeerInfo: Sendable {
    private struct State: Decodable {
        let isEnabled: Bool
        let syncScope: DittoSmallPeerInfoSyncScope
        let metadata: EncodedValue
        let metadataJson: String
    }

    private let client: Client

    init(_ client: Client) { self.client = client }

    private var state: State? { client.get("smallPeerInfo.get") }

    public var isEnabled: Bool {
        get { state?.isEnabled ?? false }
        set { client.tell("smallPeerInfo.set", ["isEnabled": newValue]) }
    }

    public var syncScope: DittoSmallPeerInfoSyncScope {
        get { state?.syncScope ?? .localPeerOnly }
        set { client.tell("smallPeerInfo.set", ["syncScope": newValue]) }
    }

    /// What the app adds to the document.
    public var metadata: [String: Any?] { state?.metadata.map ?? [:] }

    public var metadataJSONString: String { state?.metadataJson ?? "{}" }

    /// Stores the metadata, which may have 128 KiB as JSON.
    public func setMetadata(_ metadata: [String: Any?]) throws {
        try client.call("smallPeerInfo.set", ["metadata": EncodedValue(metadata: metadata)])
    }

    public func setMetadataJSONString(_ json: String) throws {
        try client.call("smallPeerInfo.set", ["metadataJson": json])
    }
}
