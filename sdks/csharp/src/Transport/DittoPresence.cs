namespace IbidSDK.Transport;

/// <summary>Shows the peers in reach, and decides which may connect.</summary>
public sealed class DittoPresence
{
    private readonly Client client;
    private readonly HandlerSlot<Func<DittoConnectionRequest, Task<DittoConnectionRequestAuthorization>>> requests;

    internal DittoPresence(Client client)
    {
        this.client = client;
        requests = new("presence.connectionRequests", (handler, request) => Callbacks.Run(() => Decide(handler, request)));
    }

    /// <summary>The peers and their connections as they are now.</summary>
    public DittoPresenceGraph Graph => DittoPresenceGraph.Of(client.Call("presence.graph"));

    /// <summary>A copy of the metadata that other peers see of this one.</summary>
    public Fields PeerMetadata => client.Call("presence.get").Get<Fields>("metadata");

    /// <summary>The same metadata as JSON.</summary>
    public string PeerMetadataJsonString => client.Call("presence.get").Get<string>("metadataJson");

    /// <summary>Decides each new connection. A failure, or no decision in 10 seconds, denies it. Without a handler all are allowed.</summary>
    public Func<DittoConnectionRequest, Task<DittoConnectionRequestAuthorization>>? ConnectionRequestHandler
    {
        get => requests.Handler;
        set => requests.Set(client, value);
    }

    /// <summary>Sets the metadata, of at most 4,096 bytes of JSON.</summary>
    public void SetPeerMetadata(Fields peerMetadata) => client.Call("presence.set", ("metadata", AppValue.Of(peerMetadata)));

    /// <summary>Sets the metadata to a JSON object of at most 4,096 bytes.</summary>
    public void SetPeerMetadataJsonString(string jsonString) => client.Call("presence.set", ("metadataJson", jsonString));

    /// <summary>Reports the graph, and then each change within half a second.</summary>
    public DittoPresenceObserver Observe(Action<DittoPresenceGraph> callback)
    {
        ArgumentNullException.ThrowIfNull(callback);
        return new(new Watch(client, "presence.observe", Watch.KeepLatest).Start(graph => callback(DittoPresenceGraph.Of(graph))));
    }

    private void Decide(Func<DittoConnectionRequest, Task<DittoConnectionRequestAuthorization>> handler, object? request)
    {
        bool isAllowed = false;
        _ = Callbacks.GuardAsync(
            "The connection request handler",
            async () => isAllowed = await handler(new(request)).ConfigureAwait(false) == DittoConnectionRequestAuthorization.Allow,
            () => client.Post("presence.decide", ("id", request.Get<object>("id")), ("isAllowed", isAllowed)));
    }
}

/// <summary>Reports the graph of peers until it is stopped.</summary>
public sealed class DittoPresenceObserver : DittoObserver
{
    internal DittoPresenceObserver(Watch watch)
        : base(watch)
    {
    }
}

/// <summary>The decision about a connection.</summary>
public enum DittoConnectionRequestAuthorization
{
    /// <summary>The peer may connect.</summary>
    Allow,

    /// <summary>The peer may not connect, but may ask again.</summary>
    Deny,
}

/// <summary>A peer that wants to connect.</summary>
public sealed class DittoConnectionRequest
{
    private readonly object? request;

    internal DittoConnectionRequest(object? request) => this.request = request;

    /// <summary>The key of the peer.</summary>
    public string PeerKey => request.Get<string>("peerKey");

    /// <summary>The transport of the connection.</summary>
    public DittoConnectionType ConnectionType => request.GetEnum<DittoConnectionType>("connectionType");

    /// <summary>What the peer says about itself.</summary>
    public Fields PeerMetadata => Parse(PeerMetadataJsonString);

    /// <summary>What the peer says about itself, as JSON.</summary>
    public string PeerMetadataJsonString => request.Get<string>("metadata");

    /// <summary>What the provider of its login says about the peer.</summary>
    public Fields IdentityServiceMetadata => Parse(IdentityServiceMetadataJsonString);

    /// <summary>What the provider of its login says about the peer, as JSON.</summary>
    public string IdentityServiceMetadataJsonString => request.Get<string>("identityMetadata");

    private static Fields Parse(string json) => (Fields)CborReader.Decode((byte[])Client.Process.Call("json.parse", ("json", json))!)!;
}
