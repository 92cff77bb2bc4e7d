import Foundation

/// An open database. Any thread or task may use it.
///
/// It closes with ``close()``, or in the background once the app has released both it and its ``store``. A getter that
/// cannot throw returns an empty value after that.
public final class Ditto: Sendable {
    private struct Process: Decodable {
        let version: String
        let rootDirectory: String
    }

    private struct Opened: Decodable {
        let directory: String
    }

    private struct Device: Decodable {
        let name: String
    }

    /// All that a database has beside its store. The store owns it, because the store alone keeps the database open,
    /// and the expiration handler then still needs a `Ditto`.
    struct Parts: Sendable {
        let config: DittoConfig
        let directory: URL
        let sync: DittoSync
        let auth: DittoAuthenticator?
        let presence: DittoPresence
        let smallPeerInfo: DittoSmallPeerInfo
        let diskUsage: DittoDiskUsage
        let platform: DittoPlatform
        let transportLock = NSRecursiveLock()
    }

    public let store: DittoStore
    public var config: DittoConfig { store.parts.config }
    /// The folder of the database.
    public var absolutePersistenceDirectory: URL { store.parts.directory }
    public var sync: DittoSync { store.parts.sync }
    /// Nil without a server.
    public var auth: DittoAuthenticator? { store.parts.auth }
    public var presence: DittoPresence { store.parts.presence }
    public var smallPeerInfo: DittoSmallPeerInfo { store.parts.smallPeerInfo }
    public var diskUsage: DittoDiskUsage { store.parts.diskUsage }
    /// Takes what the library cannot find out by itself on a phone.
    public var platform: DittoPlatform { store.parts.platform }

    var client: Client { store.client }
    var transportLock: NSRecursiveLock { store.parts.transportLock }

    init(store: DittoStore) { self.store = store }

    private convenience init(config: DittoConfig, client: Client, reply: Message) throws {
        let directory = URL(fileURLWithPath: try reply.decode(Opened.self).directory, isDirectory: true)
        let auth: DittoAuthenticator? = if case .server = config.connect { DittoAuthenticator(client) } else { nil }
        let parts = Parts(
            config: config, directory: directory, sync: DittoSync(client), auth: auth, presence: DittoPresence(client),
            smallPeerInfo: DittoSmallPeerInfo(client), diskUsage: DittoDiskUsage(client),
            platform: DittoPlatform(client))
        self.init(store: DittoStore(client, parts: parts))
        auth?.belong(to: self)
    }

    /// Opens a database, and creates it if there is none.
    public static func open(config: DittoConfig = .default) async throws -> Ditto {
        let client = try Client()
        do {
            return try Ditto(config: config, client: client, reply: await client.send("database.open", config.options))
        } catch {
            client.close()
            throw error
        }
    }

    /// Opens a database, and blocks the thread meanwhile.
    public static func openSync(config: DittoConfig = .default) throws -> Ditto {
        let client = try Client()
        do {
            return try Ditto(config: config, client: client, reply: client.call("database.open", config.options))
        } catch {
            client.close()
            throw error
        }
    }

    /// Returns once the folder is unlocked. By then each write has its outcome, and all other calls have ended.
    public func close() async {
        do {
            try await client.send("database.close")
        } catch {
            logFailure(of: "Closing the database", error)
        }
        client.close()
    }

    /// Deletes a closed database, if there is one. It fails if it finds work that the server lacks.
    public static func deleteStore(config: DittoConfig) async throws {
        let key: Fields = ["encryptionKey": config.encryptionKey]
        try await Client.process.send("database.delete", key.merging(config.location) { first, _ in first })
    }

    /// Deletes a closed database even with undelivered work, which is then lost.
    public static func discardStore(config: DittoConfig) async throws {
        let flag: Fields = ["discardsUndelivered": true]
        try await Client.process.send("database.delete", flag.merging(config.location) { first, _ in first })
    }

    /// Encrypts a closed database, or replaces the key that `config` has. After an interruption, call it again.
    public static func changeEncryptionKey(config: DittoConfig, to newKey: Data) async throws {
        let keys: Fields = ["encryptionKey": config.encryptionKey, "newKey": newKey]
        try await Client.process.send("database.changeKey", keys.merging(config.location) { first, _ in first })
    }

    /// Limits the heap that all databases share, by default to 512 MiB. It must precede any other use of the SDK.
    public static func setHeapLimit(bytes: UInt64) throws { try Client.setHeapLimit(bytes) }

    /// The version of the library.
    public static var version: String { process?.version ?? "" }

    /// The parent of default and relative folders.
    public static var defaultRootDirectory: URL {
        URL(fileURLWithPath: process?.rootDirectory ?? ".", isDirectory: true)
    }

    private static var process: Process? {
        logFailure(of: "The call process.info") { try Client.process.call("process.info").decode() }
    }

    /// The name that other devices see, from the next start of sync.
    public var deviceName: String {
        get { client.get("device.get", as: Device.self)?.name ?? "" }
        set { client.tell("device.set", ["name": newValue]) }
    }

    /// The same as ``DittoSync/start()``.
    public func startSync() throws { try sync.start() }

    /// The same as ``DittoSync/stop()``.
    public func stopSync() { sync.stop() }

    /// The same as ``DittoSync/isActive``.
    public var isSyncActive: Bool { sync.isActive }

    /// Always true, since Ibid needs no licence.
    public var isActivated: Bool { true }

    /// Accepts any token that is not blank, since Ibid needs no licence.
    public func setOfflineOnlyLicenseToken(_ token: String) throws {
        try client.call("device.setLicense", ["token": token])
    }
}
