import Foundation

/// With whom a database syncs.
public enum DittoConfigConnect: Hashable, Sendable {
    /// With a server, and with the devices that have logged in there.
    case server(url: URL)
    /// With the devices that have the same key, in base64 or PEM. Without a key, links are not encrypted.
    case smallPeersOnly(privateKey: String? = nil)
}

/// What `Ditto.open` needs.
public struct DittoConfig: Sendable {
    /// The id of the default database.
    public static let defaultDatabaseID = "00000000-0000-0000-0000-000000000000"
    /// The default database, without a server.
    public static let `default` = DittoConfig(databaseID: defaultDatabaseID)

    /// 1 to 64 letters, digits, underscores and hyphens.
    public var databaseID: String
    public var connect: DittoConfigConnect
    /// By default "ditto-" and the id. A relative one lies in `Ditto.defaultRootDirectory`.
    public var persistenceDirectory: URL?
    /// 32 bytes that encrypt the folder.
    public var encryptionKey: Data?
    /// A PEM file with the authority of a server that the system does not trust.
    public var serverCAFile: URL?
    /// Settings by name, as in ALTER SYSTEM.
    public var systemParameters: [String: any Sendable] = [:]

    public init(
        databaseID: String, connect: DittoConfigConnect = .smallPeersOnly(), persistenceDirectory: URL? = nil,
        encryptionKey: Data? = nil
    ) {
        self.databaseID = databaseID
        self.connect = connect
        self.persistenceDirectory = persistenceDirectory
        self.encryptionKey = encryptionKey
    }

    /// Returns a copy with the changes of a block.
    public func updating(_ update: (inout DittoConfig) throws -> Void) rethrows -> DittoConfig {
        var copy = self
        try update(&copy)
        return copy
    }

    var location: Fields { ["databaseID": databaseID, "directory": persistenceDirectory?.path] }

    var options: Fields {
        let connection: Fields =
            switch connect {
            case .server(let url): ["mode": "server", "url": url, "serverCaFile": serverCAFile?.path]
            case .smallPeersOnly(let key): ["mode": "smallPeersOnly", "privateKey": key]
            }
        let options: Fields = [
            "callsVersion": 1, "language": "Swift", "connect": connection, "encryptionKey": encryptionKey,
            "systemParameters": systemParameters,
        ]
        return options.merging(location) { first, _ in first }
    }
}
