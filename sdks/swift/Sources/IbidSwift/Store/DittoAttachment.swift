import Foundation

/// What a document has in place of an attachment's data.
public struct DittoAttachmentToken: Codable, Hashable, Sendable {
    public let id: String
    /// The number of bytes.
    public let len: Int
    public let metadata: [String: String]
}

/// An attachment whose data is on this device, and stays there while the app retains this object.
///
/// As an argument of a statement, and in an `Encodable`, it stands for its token.
public final class DittoAttachment: Encodable, Hashable, Sendable {
    private static let chunkBytes = 1 << 20

    public let token: DittoAttachmentToken

    private let pin: Pin

    fileprivate init(_ token: DittoAttachmentToken, _ pin: Pin) { (self.token, self.pin) = (token, pin) }

    public var id: String { token.id }
    /// The number of bytes.
    public var len: Int { token.len }
    public var metadata: [String: String] { token.metadata }

    /// Reads all bytes, and blocks the thread meanwhile.
    public func data() throws -> Data {
        var data = Data(capacity: len)
        repeat {
            let range: Fields = ["handle": pin.handle, "offset": data.count, "count": Self.chunkBytes]
            let chunk: Data = try pin.client.call("attachments.read", range).decode()
            guard !chunk.isEmpty || len == 0 else {
                throw DittoError(code: "store/corrupt", message: "The attachment \(id) ends after \(data.count) bytes")
            }
            data += chunk
        } while data.count < len
        return data
    }

    /// Writes the bytes to a new file, which is not encrypted, and blocks the thread meanwhile.
    public func copy(toPath path: String) throws {
        try pin.client.call("attachments.copy", ["handle": pin.handle, "path": path])
    }

    public func encode(to encoder: any Encoder) throws { try token.encode(to: encoder) }
    public static func == (a: DittoAttachment, b: DittoAttachment) -> Bool { a.token == b.token }
    public func hash(into hasher: inout Hasher) { hasher.combine(token) }
}

/// A handle of the library, which keeps an attachment's data on the device.
private final class Pin: Sendable {
    let client: Client
    let handle: UInt64

    init(_ client: Client) { (self.client, handle) = (client, client.newID()) }

    deinit { client.post("attachments.release", ["handle": handle]) }
}

/// A fetch has any number of events of progress, and then one of the other two.
public enum DittoAttachmentFetchEvent: Sendable {
    case progress(downloadedBytes: UInt64, totalBytes: UInt64)
    case completed(DittoAttachment)
    /// No document refers to the attachment any more.
    case deleted
}

/// Waits for an attachment's data, however long the device is offline, and also if the app does not retain it.
public final class DittoAttachmentFetcher: Hashable, Sendable {
    fileprivate let watch: Watch
    let isStopped = Locked(false)

    init(_ client: Client) { watch = Watch(client) }

    /// Ends the fetch. A later one resumes it.
    public func stop() {
        isStopped.replace(with: true)
        watch.cancel()
    }

    public static func == (a: DittoAttachmentFetcher, b: DittoAttachmentFetcher) -> Bool { a === b }
    public func hash(into hasher: inout Hasher) { hasher.combine(watch) }

    /// `receive` runs on the client's thread.
    func start(
        _ token: Any, receive: @escaping @Sendable (Result<DittoAttachmentFetchEvent, DittoError>) -> Void
    ) throws {
        struct Report: Decodable {
            let downloadedBytes, totalBytes: UInt64?
            let token: DittoAttachmentToken?
        }
        let pin = Pin(watch.client)
        try watch.start("attachments.fetch", ["handle": pin.handle, "token": token], owner: self) {
            [watch] (report: Result<Report, DittoError>) in
            receive(
                report.map { report in
                    if let downloaded = report.downloadedBytes, let total = report.totalBytes {
                        return .progress(downloadedBytes: downloaded, totalBytes: total)
                    }
                    watch.cancel()
                    return report.token.map { .completed(DittoAttachment($0, pin)) } ?? .deleted
                })
        }
    }
}

extension DittoStore {
    /// The fetches that have not ended.
    public var attachmentFetchers: Set<DittoAttachmentFetcher> { client.owners() }

    /// Copies a file into the store. Pass the attachment itself to a statement, since its token keeps no data.
    public func newAttachment(path: String, metadata: [String: String] = [:]) async throws -> DittoAttachment {
        try await createAttachment(["path": path, "metadata": metadata])
    }

    /// Copies bytes into the store. Pass the attachment itself to a statement, since its token keeps no data.
    public func newAttachment(data: Data, metadata: [String: String] = [:]) async throws -> DittoAttachment {
        try await createAttachment(["bytes": data, "metadata": metadata])
    }

    /// Gets the data for the token in a row, from this device or from other peers, and reports on the main queue.
    @discardableResult
    public func fetchAttachment(
        token: [String: Any?], onFetchEvent: @escaping @MainActor (DittoAttachmentFetchEvent) -> Void
    ) throws -> DittoAttachmentFetcher {
        try fetchAttachment(token: token, deliverOn: .main, onFetchEvent: onMain(onFetchEvent))
    }

    /// Gets the data for the token in a row, from this device or from other peers, and reports on the given queue.
    @discardableResult
    public func fetchAttachment(
        token: [String: Any?], deliverOn queue: DispatchQueue,
        onFetchEvent: @escaping @Sendable (DittoAttachmentFetchEvent) -> Void
    ) throws -> DittoAttachmentFetcher {
        let fetcher = DittoAttachmentFetcher(client)
        let mailbox = Mailbox<DittoAttachmentFetchEvent>(queue: queue, capacity: DittoObserver.latest) { event in
            if !fetcher.isStopped.value { onFetchEvent(event) }
        }
        try fetcher.start(token) { event in logFailure(of: "A fetch") { mailbox.post(try event.get()) } }
        return fetcher
    }

    /// Waits for an attachment's data, until the task is cancelled.
    public func fetchAttachment(token: DittoAttachmentToken) async throws -> DittoAttachment {
        defer { withExtendedLifetime(self) {} }
        for try await event in FetchAttachmentPublisher(client, token: token, queue: .main).values {
            switch event {
            case .progress: continue
            case .completed(let attachment): return attachment
            case .deleted:
                throw DittoError(
                    code: "store/attachment-not-found", message: "No document refers to \(token.id) any more")
            }
        }
        throw CancellationError()
    }

    private func createAttachment(_ source: Fields) async throws -> DittoAttachment {
        defer { withExtendedLifetime(self) {} }
        let pin = Pin(client)
        let request = source.merging(["handle": pin.handle]) { first, _ in first }
        return DittoAttachment(try await client.send("attachments.create", request).decode(), pin)
    }
}
