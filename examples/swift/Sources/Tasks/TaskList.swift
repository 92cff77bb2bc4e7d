import Foundation
import IbidSwift

/// A removed task is only marked, so it stays removed if another user ticks it off at the same time.
struct TaskItem: Codable {
    var id = UUID().uuidString
    var title: String
    var done = false
    var deleted = false
    var createdAt = Int(Date().timeIntervalSince1970 * 1000)

    enum CodingKeys: String, CodingKey {
        case id = "_id"
        case title, done, deleted, createdAt
    }
}

@MainActor
final class TaskList {
    static let help = "add TEXT · done N · undo N · remove N · list · quit"

    private let store: DittoStore
    /// The tasks as they are numbered on the screen.
    private var tasks: [TaskItem] = []

    init(_ store: DittoStore) throws {
        self.store = store
        // Another app may have omitted the optional fields.
        let query = """
            SELECT _id, title, coalesce(done, false) AS done, false AS deleted, coalesce(createdAt, 0) AS createdAt
            FROM tasks t WHERE coalesce(t.deleted, false) = false ORDER BY t.createdAt, _id
            """
        try store.registerObserver(query: query) { [weak self] result in
            do {
                self?.tasks = try result.decode()
                self?.list()
            } catch {
                show("\(error)")
            }
        }
    }

    func execute(_ line: String) async throws {
        let word = line.prefix { $0 != " " }
        let rest = line.dropFirst(word.count).trimmingCharacters(in: .whitespaces)
        switch word {
        case "": break
        case "add":
            guard !rest.isEmpty else { throw Mistake("add needs a text") }
            try await store.execute(
                query: "INSERT INTO tasks DOCUMENTS (:task)", arguments: ["task": TaskItem(title: rest)])
        case "done": try await change(rest, "done", to: true)
        case "undo": try await change(rest, "done", to: false)
        case "remove": try await change(rest, "deleted", to: true)
        case "list": list()
        default: throw Mistake(Self.help)
        }
    }

    private func change(_ number: String, _ field: String, to value: Bool) async throws {
        guard let position = Int(number), position >= 1, position <= tasks.count else {
            throw Mistake("there is no task \(number)")
        }
        try await store.execute(
            query: "UPDATE tasks SET \(field) = :value WHERE _id = :id",
            arguments: ["value": value, "id": tasks[position - 1].id])
    }

    private func list() {
        if tasks.isEmpty { show("(nothing to do)") }
        for (index, task) in tasks.enumerated() { show("\(index + 1) [\(task.done ? "x" : " ")] \(task.title)") }
    }
}
