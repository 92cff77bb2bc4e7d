import Foundation
import IbidSwift

/// Runs the commands of sdks/scenarios on the SDK's public API. The main actor guards what they create.
@main @MainActor
enum Driver {
    struct Failure: Error {
        let code: String
        let message: String
    }

    static var databases: [Int: Ditto] = [:]
    /// The stores whose `Ditto` has been dropped.
    static var keptStores: [Int: DittoStore] = [:]
    static var transactions: [Int: DittoTransaction] = [:]
    static var streams: [Int: DittoQueryResults] = [:]
    static var attachments: [Int: DittoAttachment] = [:]
    static var cancellations: [Int: () -> Void] = [:]
    static var signals: [Int: () -> Void] = [:]

    static func main() async throws {
        let (lines, input) = AsyncStream.makeStream(of: String.self)
        Thread.detachNewThread {
            while let line = readLine() { input.yield(line) }
            input.finish()
        }
        for await line in lines {
            let command = try JSONDecoder().decode(JSON.self, from: Data(line.utf8))
            Task { await answer(command) }
        }
        for ditto in databases.values { await ditto.close() }
    }

    static func answer(_ command: JSON, in transaction: DittoTransaction? = nil) async {
        do {
            send(command, "ok", try await run(command, in: transaction))
        } catch {
            send(command, "error", ["code": .text(code(of: error)), "message": .text(message(of: error))])
        }
    }

    nonisolated static func code(of error: any Error) -> String {
        if error is CancellationError { return "cancelled" }
        return (error as? DittoError)?.code ?? (error as? Failure)?.code ?? "driver"
    }

    private static func message(of error: any Error) -> String { (error as? DittoError)?.message ?? "\(error)" }

    static func send(_ command: JSON, _ kind: String, _ body: JSON) {
        do {
            let message: JSON = ["id": command["id"], kind: body]
            try FileHandle.standardOutput.write(contentsOf: JSONEncoder().encode(message) + Data("\n".utf8))
        } catch {
            fatalError("A message cannot be written: \(error)")
        }
    }

    static func require<T>(_ value: T?, _ what: String) throws -> T {
        guard let value else { throw Failure(code: "driver", message: "There is no \(what)") }
        return value
    }
}
