import Foundation
import IbidSwift

/// Keeps a list of notes with the query builder alone, for the tests that share one list between apps and kill them.
///
/// It reads one command from each line, and is offline until `sync`. It answers `add TITLE` with `saved TITLE` once the
/// write has returned, and `list` with `shown` and the titles of its live query.
///
/// With `LIST_SERVER` it logs in with `LIST_TOKEN`, and trusts `LIST_CA`. Otherwise it has the shared key `LIST_KEY`. It
/// listens at `LIST_PORT`, and dials the addresses in `LIST_PEERS`, which commas separate.
@main
@MainActor
enum SharedList {
    private static let variables = ProcessInfo.processInfo.environment
    private static var shown: [String] = []

    static func main() async throws {
        let ditto = try await open()
        let notes = ditto.store.collection("notes")
        notes.findAll().subscribe()
        notes.findAll().observeLocal { documents, _ in shown = documents.map { $0["title"].stringValue } }
        while let line = await Task.detached(operation: { readLine() }).value {
            let words = line.split(separator: " ").map(String.init)
            switch words.first {
            case "sync": try ditto.startSync()
            case "list": answer("shown " + shown.joined(separator: " "))
            case "add":
                try notes.upsert(["_id": ["team": "red", "key": words[1]], "title": words[1]])
                answer("saved " + words[1])
            default: fatalError("The command \"\(line)\" is unknown")
            }
        }
        await ditto.close()
    }

    private static func open() async throws -> Ditto {
        var config = DittoConfig(databaseID: "notes", connect: .smallPeersOnly(privateKey: variables["LIST_KEY"]))
        if let server = variables["LIST_SERVER"].flatMap(URL.init(string:)) {
            config.connect = .server(url: server)
            config.serverCAFile = variables["LIST_CA"].map { URL(fileURLWithPath: $0) }
        }
        let ditto = try await Ditto.open(config: config)
        let token = variables["LIST_TOKEN"] ?? ""
        ditto.auth?.expirationHandler = { ditto, _ in
            try await ditto.auth?.login(token: token, provider: DittoAuthenticationProvider(rawValue: "staff"))
        }
        var transports = DittoTransportConfig()
        if let port = variables["LIST_PORT"].flatMap({ UInt16($0) }) {
            transports.listen.tcp.isEnabled = true
            transports.listen.tcp.interfaceIP = "127.0.0.1"
            transports.listen.tcp.port = port
        }
        transports.connect.tcpServers = Set((variables["LIST_PEERS"] ?? "").split(separator: ",").map(String.init))
        transports.connect.retryInterval = 0.2
        try ditto.setTransportConfig(transports)
        return ditto
    }

    /// Unlike `print`, it has no buffer.
    private static func answer(_ line: String) { FileHandle.standardOutput.write(Data((line + "\n").utf8)) }
}
