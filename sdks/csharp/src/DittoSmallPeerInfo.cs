namespace IbidSDK;

/// <summary>Who receives a device's report about itself.</summary>
public enum DittoSmallPeerInfoSyncScope
{
    /// <summary>The server.</summary>
    BigPeerOnly,

    /// <summary>Nobody.</summary>
    LocalPeerOnly,
}

/// <summary>The report of this device about itself, by which an operator sees the fleet.</summary>
public sealed class DittoSmallPeerInfo
{
    private readonly Client client;

    internal DittoSmallPeerInfo(Client client) => this.client = client;

    /// <summary>Whether the report is written.</summary>
    public bool IsEnabled
    {
        get => client.Call("smallPeerInfo.get").Get<bool>("isEnabled");
        set => client.Call("smallPeerInfo.set", ("isEnabled", value));
    }

    /// <summary>Who receives the report.</summary>
    public DittoSmallPeerInfoSyncScope SyncScope
    {
        get => client.Call("smallPeerInfo.get").GetEnum<DittoSmallPeerInfoSyncScope>("syncScope");
        set => client.Call("smallPeerInfo.set", ("syncScope", value.ToString()));
    }

    /// <summary>A copy of the app's own part of the report, of at most 128 KiB of JSON. It outlasts a restart.</summary>
    public Fields Metadata
    {
        get => client.Call("smallPeerInfo.get").Get<Fields>("metadata");
        set => client.Call("smallPeerInfo.set", ("metadata", new AppValue(value ?? throw new ArgumentNullException(nameof(value)))));
    }

    /// <summary>The same metadata as JSON.</summary>
    public string MetadataJsonString
    {
        get => client.Call("smallPeerInfo.get").Get<string>("metadataJson");
        set => client.Call("smallPeerInfo.set", ("metadataJson", value ?? throw new ArgumentNullException(nameof(value))));
    }

    /// <summary>Sets <see cref="Metadata"/>.</summary>
    public void SetMetadata(Fields metadata) => Metadata = metadata;

    /// <summary>Sets <see cref="MetadataJsonString"/>.</summary>
    public void SetMetadataJsonString(string jsonString) => MetadataJsonString = jsonString;
}
