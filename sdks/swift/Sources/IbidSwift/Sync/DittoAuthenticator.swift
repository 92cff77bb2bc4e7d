import Foundation

/// The name of the provider at the server that checks a token.
public struct DittoAuthenticationProvider: RawRepresentable, ExpressibleByStringLiteral, Hashable, Sendable {
    /// The provider of `ibid serve --dev-token`.
    public static let development: DittoAuthenticationProvider = "__playgroundProvider"

    public let rawValue: String

    public init(_ name: String) { rawValue = name }
    public init(rawValue: String) { self.rawValue = rawValue }
    public init(stringLiteral name: String) { rawValue = name }
}

/// Who is logged in.
public struct DittoAuthenticationStatus: Decodable, Hashable, Sendable {
    public let isAuthenticated: Bool
    public let userID: String?
}

/// Is expected to log in. It gets the seconds until the login expires, which are 0 while nobody is logged in.
public typealias DittoAuthenticationExpirationHandler = @Sendable (Ditto, TimeInterval) async throws -> Void

/// Logs in at the database's server. A login outlasts a restart of the app.
public final class DittoAuthenticator: Sendable {
    /// Its references are weak, since the database would otherwise never close by itself.
    private struct Owner {
        weak var opened: Ditto?
        weak var store: DittoStore?

        /// A new `Ditto` if the app has kept only the store, and nil once the database is closing.
        var ditto: Ditto? { opened ?? store.map(Ditto.init(store:)) }
    }

    private struct Question: Decodable {
        let question: Int
        let leftMs: Double
    }

    /// A rejection is a reply, because it may come with client info.
    private struct Outcome: Decodable {
        let clientInfo: String?
        let error: DittoError.Report?
    }

    private let client: Client
    private let owner = Locked(Owner())
    private let expiration = HandlerSlot<DittoAuthenticationExpirationHandler>()

    init(_ client: Client) { self.client = client }

    func belong(to ditto: Ditto) { owner.replace(with: Owner(opened: ditto, store: ditto.store)) }

    public var status: DittoAuthenticationStatus {
        client.get("auth.status") ?? DittoAuthenticationStatus(isAuthenticated: false, userID: nil)
    }

    /// While sync is active, it runs in a task of its own every 5 seconds until a user is logged in, and again at half
    /// of the login's lifetime. Its error is logged.
    public var expirationHandler: DittoAuthenticationExpirationHandler? {
        get { expiration.handler }
        set {
            expiration.replace(with: newValue) { [client, owner] handler in
                let watch = Watch(client)
                try watch.start("auth.handler") { (event: Result<Question, DittoError>) in
                    guard let asked = logFailure(of: "The watch auth.handler", in: { try event.get() }) else { return }
                    Task {
                        guard let ditto = owner.value.ditto else { return }
                        do {
                            try await handler(ditto, asked.leftMs / 1000)
                        } catch {
                            logFailure(of: "The expiration handler", error)
                        }
                        client.tell("auth.handled", ["question": asked.question])
                    }
                }
                return watch
            }
        }
    }

    /// Logs in, and returns the provider's JSON for the app once statements see only what this user may see.
    @discardableResult
    public func login(token: String, provider: DittoAuthenticationProvider) async throws -> String? {
        let outcome: Outcome = try await client.send("auth.login", ["token": token, "provider": provider.rawValue])
            .decode()
        if let failure = outcome.error { throw failure.error }
        return outcome.clientInfo
    }

    /// Logs in, and then calls the completion on the main queue. The provider's JSON may also come with a rejection.
    public func login(
        token: String, provider: DittoAuthenticationProvider,
        completion: @escaping @MainActor (_ clientInfoJSON: String?, _ error: DittoError?) -> Void
    ) {
        let finish = onMain { (outcome: (String?, DittoError?)) in completion(outcome.0, outcome.1) }
        var request = CBORWriter()
        request.beginMap(count: 2)
        for text in ["token", token, "provider", provider.rawValue] { request.append(text: text) }
        client.start("auth.login", request: request.bytes) { reply in
            DispatchQueue.main.async {
                do {
                    let outcome: Outcome = try reply.get().decode()
                    finish((outcome.clientInfo, outcome.error?.error))
                } catch {
                    finish((nil, DittoError(error)))
                }
            }
        }
    }

    /// Stops sync, discards the login, and then runs the cleanup. The documents stay, and so does undelivered work.
    /// A failure is logged, and skips the cleanup.
    public func logout(cleanup: ((Ditto) -> Void)? = nil) {
        guard logFailure(of: "The logout", in: { try client.call("auth.logout") }) != nil else { return }
        if let ditto = owner.value.ditto { cleanup?(ditto) }
    }

    /// The users to whom `switchTo` can change, in ascending order.
    public var rememberedUsers: [String] { client.get("auth.rememberedUsers") ?? [] }

    /// Remembers the present login and its renewals under a PIN or key, so that its user can return by `switchTo`.
    public func remember(secret: String) async throws {
        try await client.send("auth.remember", ["secret": secret])
    }

    /// Works like `logout`, but keeps the user's remembered login.
    public func lock() throws { try client.call("auth.lock") }

    /// Changes to a remembered user, without the server. Start sync again if a lock has stopped it. A wrong secret
    /// throws, and the tenth in a row erases the login.
    public func switchTo(userID: String, secret: String) async throws {
        try await client.send("auth.switchTo", ["userID": userID, "secret": secret])
    }

    /// Calls the handler on the main queue with the status, and again after each change.
    public func observeStatus(_ handler: @escaping @MainActor (DittoAuthenticationStatus) -> Void) -> DittoObserver {
        DittoObserver(client, "auth.observe", on: .main, backlog: DittoObserver.many, handler: onMain(handler))
    }
}
