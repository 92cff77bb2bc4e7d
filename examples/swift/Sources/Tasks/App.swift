import Foundation
import IbidSwift

/// A to-do list that several terminals share. Each terminal stores the whole list, works offline too, and shows the
/// others' changes as soon as they arrive.
@main @MainActor
enum App {
    private static let usage =
        "Options: --data FOLDER, --shared-key FILE, --listen PORT, --connect PORT, --server URL, --token TEXT"

    static func main() async {
        do {
            let options = try readOptions()
            let ditto = try await open(options)
            try startSync(ditto, options)
            show(TaskList.help)
            let list = try TaskList(ditto.store)
            while let line = await nextLine(), line != "quit" {
                do {
                    try await list.execute(line)
                } catch {
                    show("\(error)")
                }
            }
            await ditto.close()
        } catch {
            FileHandle.standardError.write(Data("\(error)\n".utf8))
            exit(1)
        }
    }

    private static func readOptions() throws -> [String: String] {
        var (words, options) = (CommandLine.arguments.dropFirst(), [String: String]())
        while let name = words.popFirst() {
            guard name.hasPrefix("--"), usage.contains(" \(name) "), let value = words.popFirst() else {
                throw Mistake(usage)
            }
            options[name] = value
        }
        return options
    }

    private static func open(_ options: [String: String]) async throws -> Ditto {
        var config = DittoConfig(
            databaseID: "tasks", persistenceDirectory: URL(fileURLWithPath: options["--data"] ?? "tasks"))
        if let server = options["--server"] {
            guard let url = URL(string: server) else { throw Mistake("\(server) is no URL") }
            config.connect = .server(url: url)
        } else if let file = options["--shared-key"] {
            config.connect = .smallPeersOnly(privateKey: try String(contentsOfFile: file, encoding: .utf8))
        }
        return try await Ditto.open(config: config)
    }

    private static func startSync(_ ditto: Ditto, _ options: [String: String]) throws {
        ditto.auth?.expirationHandler = { ditto, _ in
            try await ditto.auth?.login(token: options["--token"] ?? "PASTE_TOKEN", provider: .development)
        }
        try ditto.updateTransportConfig { config in
            if let listen = options["--listen"] {
                guard let port = UInt16(listen) else { throw Mistake("\(listen) is no port") }
                config.listen.tcp.isEnabled = true
                config.listen.tcp.interfaceIP = "127.0.0.1"
                config.listen.tcp.port = port
            }
            if let port = options["--connect"] { config.connect.tcpServers = ["127.0.0.1:\(port)"] }
        }
        try ditto.sync.registerSubscription(query: "SELECT * FROM tasks")
        try ditto.sync.start()
    }

    /// Reads on another thread, so that the main queue is free to show changes.
    private static func nextLine() async -> String? {
        await withCheckedContinuation { line in
            DispatchQueue.global().async { line.resume(returning: readLine()?.trimmingCharacters(in: .whitespaces)) }
        }
    }
}

struct Mistake: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}

/// Prints without a buffer, so that a pipe shows each change at once.
func show(_ text: String) { FileHandle.standardOutput.write(Data("\(text)\n".utf8)) }
