namespace IbidSDK.Auth;

/// <summary>Is expected to log in. The time is zero while no user is logged in.</summary>
public delegate Task DittoAuthenticationExpirationHandler(Ditto ditto, TimeSpan timeUntilExpiration);

/// <summary>Names the provider at the server that checks a token.</summary>
/// <param name="Name">The name.</param>
public sealed record DittoAuthenticationProvider(string Name)
{
    /// <summary>The provider of "ibid serve --dev-token".</summary>
    public static DittoAuthenticationProvider Development { get; } = new("__playgroundProvider");

    /// <summary>Returns the provider with this name.</summary>
    public static DittoAuthenticationProvider Custom(string name) => new(name);
}

/// <summary>Who is logged in.</summary>
/// <param name="IsAuthenticated">Whether the device has a valid login.</param>
/// <param name="UserId">The user, or null without a login.</param>
public sealed record DittoAuthenticationStatus(bool IsAuthenticated, string? UserId);

/// <summary>Logs in at the database's server. A login outlasts a restart of the app.</summary>
public sealed class DittoAuthenticator
{
    private readonly Client client;
    private readonly Ditto ditto;
    private readonly HandlerSlot<DittoAuthenticationExpirationHandler> expiration;

    internal DittoAuthenticator(Client client, Ditto ditto)
    {
        this.client = client;
        this.ditto = ditto;
        // Each question gets a thread, so a handler that hangs does not keep the app from answering the next one.
        expiration = new("auth.handler", (handler, due) => Callbacks.Run(() => _ = Callbacks.GuardAsync(
            "The expiration handler",
            () => handler(ditto, TimeSpan.FromMilliseconds(due.Get<long>("leftMs"))),
            () => client.Post("auth.handled", ("question", due.Get<long>("question"))))));
    }

    /// <summary>While sync is active, it is called every 5 seconds until a user is logged in, and again at half of the login's lifetime.</summary>
    public DittoAuthenticationExpirationHandler? ExpirationHandler
    {
        get => expiration.Handler;
        set => expiration.Set(client, value);
    }

    /// <summary>Who is logged in.</summary>
    public DittoAuthenticationStatus Status => StatusOf(client.Call("auth.status"));

    /// <summary>The users to whom <see cref="SwitchToAsync"/> can change, in ascending order.</summary>
    public IReadOnlyList<string> RememberedUsers => ((List<object?>)client.Call("auth.rememberedUsers")!).ConvertAll(user => (string)user!);

    /// <summary>Logs in, and returns the provider's JSON for the app, if there is any. A cancelled login may still succeed.</summary>
    /// <exception cref="DittoAuthenticationException">The token is rejected, or the server is out of reach.</exception>
    public async Task<string?> LoginAsync(string token, string provider, CancellationToken cancellationToken = default)
    {
        object? reply = await client.SendAsync("auth.login", cancellationToken, ("token", token), ("provider", provider)).ConfigureAwait(false);
        string? clientInfo = reply.Get<string?>("clientInfo");
        if (reply.Get<Fields?>("error") is not { } error)
        {
            return clientInfo;
        }
        var failure = Errors.Of(error);
        if (failure is DittoAuthenticationException rejection)
        {
            (rejection.ClientInfo, rejection.IsRejected) = (clientInfo, reply.Get<bool>("isRejected"));
        }
        throw failure;
    }

    /// <inheritdoc cref="LoginAsync(string, string, CancellationToken)"/>
    public Task<string?> LoginAsync(string token, DittoAuthenticationProvider provider, CancellationToken cancellationToken = default) =>
        LoginAsync(token, provider.Name, cancellationToken);

    /// <summary>Stops sync, discards the login, and then runs the cleanup. The documents stay, and so does undelivered work.</summary>
    public void Logout(Action<Ditto>? cleanupAction = null)
    {
        ditto.Sync.StopBy("auth.logout");
        cleanupAction?.Invoke(ditto);
    }

    /// <summary>Remembers the present login and its renewals under a PIN or key, so that its user can return by <see cref="SwitchToAsync"/>.</summary>
    public Task RememberAsync(string secret, CancellationToken cancellationToken = default) =>
        client.SendAsync("auth.remember", cancellationToken, ("secret", secret)).AsTask();

    /// <summary>Works like <see cref="Logout"/>, but keeps the user's remembered login.</summary>
    public void Lock() => ditto.Sync.StopBy("auth.lock");

    /// <summary>Changes to a remembered user, without the server. Start sync again if a lock has stopped it. A cancelled switch may still succeed.</summary>
    /// <exception cref="DittoAuthenticationException">The user is not remembered, or the secret is wrong. The tenth in a row erases the login.</exception>
    public Task SwitchToAsync(string userId, string secret, CancellationToken cancellationToken = default) =>
        client.SendAsync("auth.switchTo", cancellationToken, ("userID", userId), ("secret", secret)).AsTask();

    /// <summary>Reports the status, and then each change.</summary>
    public IDittoObserver ObserveStatus(Action<DittoAuthenticationStatus> callback)
    {
        ArgumentNullException.ThrowIfNull(callback);
        return new DittoObserver(new Watch(client, "auth.observe").Start(status => callback(StatusOf(status))));
    }

    private static DittoAuthenticationStatus StatusOf(object? status) => new(status.Get<bool>("isAuthenticated"), status.Get<string?>("userID"));
}
