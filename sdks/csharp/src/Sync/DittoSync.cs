using System.Collections.Concurrent;

namespace IbidSDK.Sync;

/// <summary>Starts and stops sync, and chooses the documents that come to this device.</summary>
public sealed class DittoSync
{
    /// <summary>Keeps databases that sync from being collected, which would silently end their sync.</summary>
    private static readonly ConcurrentDictionary<DittoSync, bool> Syncing = [];

    private readonly Client client;
    private readonly Lock gate = new();

    internal DittoSync(Client client) => this.client = client;

    /// <summary>Whether sync has been started.</summary>
    public bool IsActive => (bool)client.Call("sync.isActive")!;

    /// <summary>The active subscriptions, oldest first.</summary>
    public IReadOnlyList<DittoSyncSubscription> Subscriptions => client.Active<DittoSyncSubscription>();

    /// <summary>Starts sync. It fails if a port is busy, or if a database with a server has no expiration handler.</summary>
    public void Start()
    {
        lock (gate)
        {
            client.Call("sync.start");
            Syncing[this] = true;
        }
    }

    /// <summary>Stops sync. Subscriptions stay registered.</summary>
    public void Stop() => StopBy("sync.stop");

    /// <summary>Reports that the network has changed, so that every backoff ends and discovery restarts.</summary>
    public void Reconnect() => client.Call("sync.reconnect");

    /// <summary>Asks peers for the documents that a query selects, until the subscription is cancelled.</summary>
    public DittoSyncSubscription RegisterSubscription(string query, Fields? arguments = null, DittoSyncSubscriptionOptions? options = null)
    {
        var watch = new Watch(client, "sync.subscribe")
            .Start(null, ("query", query), ("args", CborWriter.EncodeArguments(arguments)), ("priority", options?.Priority.ToString()));
        return new(watch, query, arguments);
    }

    /// <summary>Completes once this device has all that its subscriptions select of what its remote peers had at connection.</summary>
    public async Task WhenSubscriptionsCompleteAsync(CancellationToken cancellationToken = default) =>
        await AwaitTrueAsync(new Watch(client, "sync.completion").Start(null), cancellationToken).ConfigureAwait(false);

    /// <summary>Completes once a server has stored a commit of this device.</summary>
    public Task WhenSyncedToServerAsync(ulong commitId, CancellationToken cancellationToken = default) =>
        AwaitArrivalAsync(commitId, null, cancellationToken);

    /// <summary>Completes once a certain peer has stored a commit of this device.</summary>
    public Task WhenSyncedAsync(ulong commitId, string peerKey, CancellationToken cancellationToken = default) =>
        AwaitArrivalAsync(commitId, peerKey ?? throw new ArgumentNullException(nameof(peerKey)), cancellationToken);

    /// <summary>Reports whether a configured address is connected, and otherwise the reason of the last failure, if there is one.</summary>
    public IDittoObserver ObserveConnection(Action<bool, string?> callback)
    {
        ArgumentNullException.ThrowIfNull(callback);
        return new DittoObserver(new Watch(client, "sync.connection").Start(state => callback(state is true, state as string)));
    }

    internal void StopBy(string method)
    {
        lock (gate)
        {
            client.Call(method);
            AllowCollection();
        }
    }

    internal void AllowCollection()
    {
        lock (gate)
        {
            Syncing.TryRemove(this, out _);
        }
    }

    private async Task AwaitArrivalAsync(ulong commitId, string? peerKey, CancellationToken cancellationToken) =>
        await AwaitTrueAsync(new Watch(client, "sync.arrival").Start(null, ("commit", commitId), ("peerKey", peerKey)), cancellationToken)
            .ConfigureAwait(false);

    private static async Task AwaitTrueAsync(Watch watch, CancellationToken cancellationToken)
    {
        using var lease = new Lease(watch.Cancel);
        while (await watch.NextAsync(cancellationToken).ConfigureAwait(false) is not true)
        {
        }
    }
}

/// <summary>How urgently a device wants the first transfer of a subscription. Later changes arrive in one order for all priorities.</summary>
public enum DittoSyncSubscriptionPriority
{
    /// <summary>The default.</summary>
    Normal,

    /// <summary>For the few documents without which the user cannot begin.</summary>
    High,

    /// <summary>For documents that can wait for those of the default priority.</summary>
    Low,

    /// <summary>For large collections that can wait for all others.</summary>
    Bulk,
}

/// <summary>The options of <see cref="DittoSync.RegisterSubscription"/>.</summary>
public sealed class DittoSyncSubscriptionOptions
{
    /// <summary>Remote peers complete the more urgent subscriptions first.</summary>
    public DittoSyncSubscriptionPriority Priority { get; set; }
}

/// <summary>Brings the documents that a query selects to this device.</summary>
public sealed class DittoSyncSubscription : DittoObserver
{
    internal DittoSyncSubscription(Watch watch, string query, Fields? arguments)
        : base(watch) => (QueryString, QueryArguments) = (query, arguments is null ? null : new(arguments));

    /// <summary>The query.</summary>
    public string QueryString { get; }

    /// <summary>Its arguments.</summary>
    public Fields? QueryArguments { get; }
}
